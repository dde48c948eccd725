package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Writers;
import dev.quoin.rpc.etcdserverpb.AlarmMember;
import dev.quoin.rpc.etcdserverpb.AlarmRequest;
import dev.quoin.rpc.etcdserverpb.AlarmResponse;
import dev.quoin.rpc.etcdserverpb.MemberAddRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/** One connection to the member, which notes every state that it went through. */
final class Client implements AutoCloseable {
    /** The prefix of the keys of {@link #startWriters}. */
    static final String WRITTEN = "w/";

    /** Long, because machines may be slow; nothing waits for it that is well. */
    static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final Set<Status.Code> TRANSIENT =
            Set.of(Status.Code.UNAVAILABLE, Status.Code.UNIMPLEMENTED, Status.Code.DEADLINE_EXCEEDED);

    final ManagedChannel channel;
    private final List<ConnectivityState> states = new CopyOnWriteArrayList<>();

    Client(int port) {
        this(NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build());
    }

    private Client(ManagedChannel channel) {
        this.channel = channel;
        note();
    }

    /** A connection with TLS that trusts one certificate. */
    static Client trusting(Path certificate, int port) throws SSLException {
        return new Client(NettyChannelBuilder.forAddress("127.0.0.1", port)
                .sslContext(GrpcSslContexts.forClient()
                        .trustManager(certificate.toFile())
                        .build())
                .build());
    }

    private void note() {
        ConnectivityState state = channel.getState(false);
        states.add(state);
        if (state != ConnectivityState.SHUTDOWN) {
            channel.notifyWhenStateChanged(state, this::note);
        }
    }

    /** The states that the connection has been in since it was made, without repetition. Waits until it is open. */
    List<ConnectivityState> states() {
        // A change is told on a thread of its own, perhaps after the answer to the first call.
        await().atMost(PATIENCE).until(() -> states.get(states.size() - 1) == ConnectivityState.READY);
        return List.copyOf(states);
    }

    private KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    void put(String key, String value) {
        kv().put(PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .build());
    }

    /** The status of a put. */
    Status tryPut(String key, String value) {
        try {
            put(key, value);
            return Status.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus();
        }
    }

    /** Puts until it is done: the port may not be open yet, nor the member ready. Returns what it was told before. */
    void putWhenServed(String key, String value) {
        Await.that("a put").atMost(PATIENCE).untilAsserted(() -> {
            Status status = tryPut(key, value);
            if (!status.isOk() && !TRANSIENT.contains(status.getCode())) {
                throw status.asRuntimeException();
            }
            assertThat(status).isEqualTo(Status.OK);
        });
    }

    /** All keys with a prefix. */
    Map<String, String> range(String prefix) {
        ByteString from = ByteString.copyFromUtf8(prefix);
        RangeResponse response = kv().range(RangeRequest.newBuilder()
                .setKey(from)
                .setRangeEnd(ByteString.copyFromUtf8(prefix + "\uffff"))
                .build());
        Map<String, String> found = new TreeMap<>();
        response.getKvsList()
                .forEach(kv ->
                        found.put(kv.getKey().toStringUtf8(), kv.getValue().toStringUtf8()));
        return found;
    }

    /** What is put below a prefix from now on, in order. */
    Watched watch(String prefix) {
        return new Watched(channel, prefix);
    }

    /** The term of Raft: it rises whenever a member is restarted. */
    long term() {
        return kv().range(RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("term"))
                        .build())
                .getHeader()
                .getRaftTerm();
    }

    /** The status of a read at an old revision. */
    Status tryRead(long revision) {
        try {
            kv().range(RangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("key"))
                    .setRevision(revision)
                    .build());
            return Status.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus();
        }
    }

    /** Announces a member that may not vote yet. */
    void addLearner(String peerUrl) {
        ClusterGrpc.newBlockingStub(channel)
                .withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .memberAdd(MemberAddRequest.newBuilder()
                        .addPeerURLs(peerUrl)
                        .setIsLearner(true)
                        .build());
    }

    /** Takes back every alarm, as {@code etcdctl alarm disarm} does. */
    void disarm() {
        MaintenanceGrpc.MaintenanceBlockingStub maintenance =
                MaintenanceGrpc.newBlockingStub(channel).withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        AlarmResponse raised = maintenance.alarm(AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.GET)
                .build());
        for (AlarmMember alarm : raised.getAlarmsList()) {
            maintenance.alarm(AlarmRequest.newBuilder()
                    .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                    .setMemberID(alarm.getMemberID())
                    .setAlarm(alarm.getAlarm())
                    .build());
        }
    }

    /** Starts four writers on this connection. Each value is its key, and a refusal is a status's code and description. */
    Writers<String> startWriters(Duration pause) {
        return new Writers<>(WRITTEN, 4, pause, (writer, key) -> {
            Status status = tryPut(key, key);
            if (!status.isOk()) {
                throw new IOException(status.getCode() + " " + status.getDescription());
            }
            return key;
        });
    }

    @Override
    public void close() {
        channel.shutdownNow();
        try {
            channel.awaitTermination(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
