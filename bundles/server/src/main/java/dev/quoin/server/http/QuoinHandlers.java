package dev.quoin.server.http;

import dev.quoin.api.backend.StateStore;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.server.apply.AppliedHashes;
import dev.quoin.server.membership.Conditions;
import dev.quoin.server.membership.MemberIds;
import java.util.function.Supplier;

/** Routes Quoin's own HTTP requests on the peer port; etcd members answer 404 to all of them. */
public final class QuoinHandlers {

    /** The prefix of all their paths. */
    public static final String PATH = "/quoin/";

    private final ClusterCheck cluster;
    private final Conditions conditions;
    private final AppliedHashHandler appliedHash;
    private final StoreFormatHandler storeFormat;

    public QuoinHandlers(AppliedHashes hashes, Supplier<StateStore> store, Conditions conditions, long clusterId) {
        this.conditions = conditions;
        this.cluster = new ClusterCheck(MemberIds.hex(clusterId));
        this.appliedHash = new AppliedHashHandler(hashes, cluster);
        this.storeFormat = new StoreFormatHandler(store, cluster);
    }

    /** Answers 404 for an unknown path. Runs on an event loop. */
    public void handle(HttpRequest request, HttpResponder responder) {
        switch (request.path()) {
            case AppliedHashHandler.PATH -> appliedHash.handle(request, responder);
            case StoreFormatHandler.PATH -> storeFormat.handle(request, responder);
            case Conditions.PATH -> {
                if (!Responses.refusedMethod(request, responder) && !cluster.refuses(request, responder)) {
                    responder.respond(200, Responses.TEXT, conditions.page());
                }
            }
            default -> Responses.notFound(responder);
        }
    }
}
