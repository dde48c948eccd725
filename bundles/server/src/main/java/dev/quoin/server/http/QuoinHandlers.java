package dev.quoin.server.http;

import com.google.gson.JsonObject;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreFiles;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.mvcc.RunningHash;
import dev.quoin.server.apply.AppliedHashes;
import dev.quoin.server.apply.AppliedHashes.Applied;
import dev.quoin.server.membership.Conditions;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.PeerSoftware;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Answers Quoin's own HTTP requests on the peer port; etcd members answer 404 to all of them. */
public final class QuoinHandlers {

    /** The prefix of all their paths. */
    public static final String PATH = "/quoin/";

    private final AppliedHashes hashes;
    private final Supplier<StateStore> store;
    private final String clusterId;
    private final Map<String, BiConsumer<HttpRequest, HttpResponder>> pages;

    public QuoinHandlers(AppliedHashes hashes, Supplier<StateStore> store, Conditions conditions, long clusterId) {
        this.hashes = hashes;
        this.store = store;
        this.clusterId = MemberIds.hex(clusterId);
        this.pages = Map.of(
                "/quoin/hash",
                this::appliedHash,
                "/quoin/store",
                (request, responder) -> storeFormat(responder),
                Conditions.PATH,
                (request, responder) -> responder.respond(200, Responses.TEXT, conditions.page()));
    }

    /** Answers 404 for an unknown path, and 412 to a member of another cluster. Runs on an event loop. */
    public void handle(HttpRequest request, HttpResponder responder) {
        BiConsumer<HttpRequest, HttpResponder> page = pages.get(request.path());
        if (page == null) {
            Responses.notFound(responder);
        } else if (!Responses.refusedMethod(request, responder)) {
            List<String> named = request.headers().getOrDefault("x-etcd-cluster-id", List.of());
            if (named.isEmpty() || named.get(0).equals(clusterId)) {
                page.accept(request, responder);
            } else {
                Responses.refuse(responder, 412, Map.of(), "cluster ID mismatch");
            }
        }
    }

    /**
     * {@code ?index=N}: this member's {@link RunningHash} after entry N. 409 before the entry is applied, 410 if its hash is no
     * longer kept.
     */
    private void appliedHash(HttpRequest request, HttpResponder responder) {
        long index;
        try {
            index = Long.parseLong(request.parameter("index"));
        } catch (NumberFormatException e) {
            index = 0;
        }
        if (index <= 0) {
            Responses.refuse(responder, 400, PeerSoftware.ownHeaders(), "index is not a positive number");
            return;
        }
        Applied found = hashes.at(index);
        if (found != null) {
            Responses.ok(responder, Responses.JSON, clusterId, json(found));
        } else if (index > hashes.last()) {
            Responses.refuse(responder, 409, Map.of(), "not applied yet");
        } else {
            Responses.refuse(responder, 410, Map.of(), "not remembered any more");
        }
    }

    private static String json(Applied applied) {
        RunningHash hash = applied.hash();
        JsonObject object = new JsonObject();
        object.addProperty("index", applied.index());
        object.addProperty("revision", hash.revision());
        object.addProperty("live_high", Long.toHexString(hash.liveHigh()));
        object.addProperty("live_low", Long.toHexString(hash.liveLow()));
        object.addProperty("since", hash.since());
        object.addProperty("written_high", Long.toHexString(hash.writtenHigh()));
        object.addProperty("written_low", Long.toHexString(hash.writtenLow()));
        return object.toString();
    }

    /**
     * The format of this member's {@linkplain StoreFiles store files}, or 404 if its engine has none. A leader with the same
     * format sends its own files instead of a bbolt file.
     */
    private void storeFormat(HttpResponder responder) {
        String format = store.get().fileFormat();
        if (format == null) {
            Responses.notFound(responder);
        } else {
            Responses.ok(responder, Responses.TEXT, clusterId, format + "\n");
        }
    }
}
