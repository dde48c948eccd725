package dev.quoin.server.service.maintenance;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.api.mvcc.FutureRevisionException;
import dev.quoin.api.mvcc.KvHash;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.server.http.Responses;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.proposal.Workers;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** {@code /members/hashkv}: the HashKV that members compare in their corruption checks. */
public final class HashKvHandler {

    private final Supplier<MvccStore> store;
    private final Workers workers;
    private final CompatibilityLevel level;
    private final String clusterId;

    public HashKvHandler(Supplier<MvccStore> store, Workers workers, CompatibilityLevel level, long clusterId) {
        this.store = store;
        this.workers = workers;
        this.level = level;
        this.clusterId = MemberIds.hex(clusterId);
    }

    public void handle(HttpRequest request, HttpResponder responder) {
        if (Responses.refusedMethod(request, responder)) {
            return;
        }
        List<String> cluster = request.headers().getOrDefault("x-etcd-cluster-id", List.of());
        boolean foreign = !cluster.isEmpty()
                && !cluster.get(0).isEmpty()
                && !cluster.get(0).equals(clusterId);
        if (foreign && level.atLeast(CompatibilityLevel.V3_5)) {
            Responses.refuse(responder, 412, Map.of(), "cluster ID mismatch");
            return;
        }
        OptionalLong revision = revision(request.body());
        if (revision.isEmpty()) {
            Responses.refuse(responder, 400, Map.of(), "error unmarshalling request");
        } else if (!workers.maintain(
                () -> answer(revision.getAsLong(), responder),
                failure -> Responses.refuse(responder, 500, Map.of(), failure.text()))) {
            Responses.refuse(responder, 500, Map.of(), "too many requests");
        }
    }

    private void answer(long revision, HttpResponder responder) {
        try {
            KvHash hash = store.get().hashKv(Math.max(revision, 0));
            String body = "{\"header\":{\"revision\":" + hash.currentRevision() + "},\"hash\":"
                    + Integer.toUnsignedString(hash.hash()) + ",\"compact_revision\":" + hash.compactRevision()
                    + (level.atLeast(CompatibilityLevel.V3_6) ? ",\"hash_revision\":" + hash.hashRevision() : "") + "}";
            Responses.ok(responder, Responses.JSON, clusterId, body);
        } catch (CompactedException e) {
            Responses.refuse(responder, 400, Map.of(), "mvcc: required revision has been compacted");
        } catch (FutureRevisionException e) {
            Responses.refuse(responder, 400, Map.of(), "mvcc: required revision is a future revision");
        } catch (IOException e) {
            Responses.refuse(responder, 400, Map.of(), String.valueOf(e.getMessage()));
        }
    }

    /** The revision in the request's body; 0 if it names none, empty if the body is malformed. */
    private static OptionalLong revision(byte[] body) {
        try (JsonReader json =
                new JsonReader(new InputStreamReader(new ByteArrayInputStream(body), StandardCharsets.UTF_8))) {
            long revision = 0;
            json.beginObject();
            while (json.hasNext()) {
                if (!json.nextName().equals("revision") || json.peek() == JsonToken.NULL) {
                    json.skipValue();
                } else if (json.peek() == JsonToken.NUMBER) {
                    revision = json.nextLong();
                } else {
                    return OptionalLong.empty();
                }
            }
            json.endObject();
            return json.peek() == JsonToken.END_DOCUMENT ? OptionalLong.of(revision) : OptionalLong.empty();
        } catch (IOException | IllegalStateException | NumberFormatException e) {
            return OptionalLong.empty();
        }
    }
}
