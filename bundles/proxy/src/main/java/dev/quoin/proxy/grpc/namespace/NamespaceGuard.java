package dev.quoin.proxy.grpc.namespace;

import com.google.protobuf.ByteString;
import dev.quoin.proxy.grpc.call.Backend;
import dev.quoin.proxy.grpc.call.Caller;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveRequest;
import dev.quoin.rpc.etcdserverpb.SnapshotRequest;
import dev.quoin.rpc.etcdserverpb.SnapshotResponse;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;

/** Refuses the two calls that would read or delete keys outside the namespace without naming them. */
public final class NamespaceGuard implements Backend {
    private final ByteString namespace;
    private final Backend cluster;
    private final Backend next;

    /**
     * Guards the calls that go to {@code next}.
     *
     * @param cluster the channel outside the namespace
     */
    public NamespaceGuard(ByteString namespace, Channel cluster, Backend next) {
        this.namespace = namespace;
        this.cluster = Backend.over(cluster);
        this.next = next;
    }

    @Override
    public <Q, R> CompletableFuture<R> call(Caller caller, MethodDescriptor<Q, R> method, Q request) {
        if (!(request instanceof LeaseRevokeRequest revoke)) {
            return next.call(caller, method, request);
        }
        LeaseTimeToLiveRequest attached = LeaseTimeToLiveRequest.newBuilder()
                .setID(revoke.getID())
                .setKeys(true)
                .build();
        return cluster.call(caller, LeaseGrpc.getLeaseTimeToLiveMethod(), attached)
                .thenCompose(lease -> {
                    if (!lease.getKeysList().stream().allMatch(key -> key.startsWith(namespace))) {
                        throw Status.PERMISSION_DENIED
                                .withDescription("grpc-proxy: the lease has keys outside the namespace")
                                .asRuntimeException();
                    }
                    return next.call(caller, method, request);
                });
    }

    public ServerCall.Listener<SnapshotRequest> refuseSnapshot(
            ServerCall<SnapshotRequest, SnapshotResponse> call, Metadata headers) {
        call.close(
                Status.PERMISSION_DENIED.withDescription(
                        "grpc-proxy: a snapshot holds keys outside the namespace; take it from a member"),
                new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
