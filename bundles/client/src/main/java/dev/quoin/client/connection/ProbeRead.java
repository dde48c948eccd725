package dev.quoin.client.connection;

import com.google.protobuf.ByteString;
import dev.quoin.client.keys.KeyRange;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.v3electionpb.CampaignRequest;
import dev.quoin.rpc.v3electionpb.LeaderRequest;
import dev.quoin.rpc.v3lockpb.LockRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Metadata;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The linearizable read of a probe. A member audits each refusal, so the regular probes for a call that lasts read that call's own
 * key, with its identity.
 */
record ProbeRead(ByteString key, Metadata headers) {
    /** The read of {@code etcdctl endpoint health}. A member catches up with its leader even before it refuses this one. */
    static ProbeRead anonymous() {
        return new ProbeRead(ByteString.copyFromUtf8("health"), new Metadata());
    }

    /** Returns a read that the sender of a request is permitted, if the request is of a kind that lasts. */
    static @Nullable ProbeRead of(@Nullable Object request, Metadata headers, String token) {
        ByteString key = keyOf(request);
        if (key == null) {
            return null;
        }
        Metadata identity = new Metadata();
        identity.merge(headers);
        if (!token.isEmpty()) {
            identity.put(Tokens.HEADER, token);
        }
        return new ProbeRead(key, identity);
    }

    private static @Nullable ByteString keyOf(@Nullable Object request) {
        ByteString slash = ByteString.copyFromUtf8("/");
        if (request instanceof WatchRequest watch && watch.hasCreateRequest()) {
            return watch.getCreateRequest().getKey();
        } else if (request instanceof LockRequest lock) {
            return lock.getName().concat(slash);
        } else if (request instanceof CampaignRequest campaign) {
            return campaign.getName().concat(slash);
        }
        return request instanceof LeaderRequest observe ? observe.getName().concat(slash) : null;
    }

    CompletableFuture<Boolean> send(Channel channel, CallOptions options) {
        return Calls.map(
                Calls.unary(channel, KVGrpc.getRangeMethod(), KeyRange.revisionProbe(key), options, headers),
                response -> true);
    }
}
