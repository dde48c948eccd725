package dev.quoin.itests.support;

import com.google.protobuf.ByteString;
import dev.quoin.rpc.etcdserverpb.HashKVRequest;
import dev.quoin.rpc.etcdserverpb.HashKVResponse;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.TimeUnit;

/** Raw stubs on one connection to a server. */
public final class Client implements AutoCloseable {

    private static final long CALL_SECONDS_MAX = 30;
    private static final long READ_SECONDS_MAX = 8;
    private static final long STATUS_SECONDS_MAX = 1;

    private final ManagedChannel channel;

    public Client(Server server) {
        this(server.clientPort());
    }

    /** Talks to whoever listens on a port of this machine. */
    public Client(int port) {
        channel = ManagedChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
    }

    public KVGrpc.KVBlockingStub keyValues() {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS);
    }

    public LeaseGrpc.LeaseBlockingStub leases() {
        return LeaseGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS);
    }

    public MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
        return MaintenanceGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS);
    }

    public ClusterGrpc.ClusterBlockingStub cluster() {
        return ClusterGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS);
    }

    /** The store's revision, by a linearizable read. */
    public long revision() {
        return keyValues()
                .withDeadlineAfter(READ_SECONDS_MAX, TimeUnit.SECONDS)
                .range(RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("a"))
                        .build())
                .getHeader()
                .getRevision();
    }

    public StatusResponse status() {
        return maintenance().status(StatusRequest.getDefaultInstance());
    }

    /** Whether the member says at once that it leads. */
    boolean leads() {
        try {
            StatusResponse status = maintenance()
                    .withDeadlineAfter(STATUS_SECONDS_MAX, TimeUnit.SECONDS)
                    .status(StatusRequest.getDefaultInstance());
            return status.getLeader() != 0
                    && status.getLeader() == status.getHeader().getMemberId();
        } catch (StatusRuntimeException e) {
            return false;
        }
    }

    /** The term in which the member leads; 0 if it does not. */
    long termLed() {
        // For a linearizable read a leader asks the others, and learns if they have another leader.
        revision();
        StatusResponse status = status();
        return status.getLeader() == status.getHeader().getMemberId() ? status.getRaftTerm() : 0;
    }

    /** The hash of the history up to a revision, and the compacted revision. */
    String hash(long revision) {
        HashKVResponse response = maintenance()
                .hashKV(HashKVRequest.newBuilder().setRevision(revision).build());
        return Integer.toHexString(response.getHash()) + " compacted to " + response.getCompactRevision();
    }

    public void put(String key, String value) {
        keyValues()
                .put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFromUtf8(value))
                        .build());
    }

    /** Dials at once, if the connection is lost, instead of waiting longer after each failure. */
    public void reconnect() {
        channel.resetConnectBackoff();
    }

    /** The connection, for other stubs. */
    public Channel channel() {
        return channel;
    }

    public WatchGrpc.WatchStub watches() {
        return WatchGrpc.newStub(channel);
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
