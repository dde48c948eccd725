package dev.quoin.server;

import com.google.protobuf.ByteString;
import dev.quoin.api.auth.AuthStores;
import dev.quoin.api.backend.ActiveBackend;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.env.Clock;
import dev.quoin.api.env.Disk;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.mvcc.RangeContent;
import dev.quoin.api.peer.PeerRequest;
import dev.quoin.api.peer.PeerResponse;
import dev.quoin.api.server.Caller;
import dev.quoin.auth.BucketAuthStores;
import dev.quoin.backend.MemoryBackends;
import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.env.fixture.RecordingMeters;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.fake.FakeResponder;
import dev.quoin.mvcc.SmallStores;
import dev.quoin.raft.RaftCores;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.server.access.login.Authenticators;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.concurrent.ThreadExecutors;
import dev.quoin.server.config.MemberConfig;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.dispatch.Dispatcher;
import dev.quoin.server.fixture.FutureReply;
import dev.quoin.server.fixture.StallingDisk;
import dev.quoin.server.fixture.WiredPeers;
import dev.quoin.snapshot.BboltImages;
import dev.quoin.snapshot.DurableSnapshotFiles;
import dev.quoin.v2store.ReplicatedTrees;
import dev.quoin.wal.SegmentedLogs;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A whole member in this JVM, on a disk in memory, wired to others. */
final class WiredMember implements AutoCloseable {

    private static final long SEGMENT_BYTES = 64 << 10;
    private static final long SEED = 7;
    private static final long PATIENCE_SECONDS = 60;
    private static final int PUT_ATTEMPTS_MAX = 5;

    final String name;
    final CrashableDisk disk;
    final StallingDisk stalling;
    final RecordingMeters meters = new RecordingMeters();
    final Authenticators authenticators;
    final EtcdServer member;
    final CompletableFuture<Void> ready = new CompletableFuture<>();
    final CompletableFuture<Throwable> fatal = new CompletableFuture<>();

    /**
     * Starts a member.
     *
     * @param settings flags by their names in {@link MemberConfig}
     */
    static WiredMember start(CrashableDisk disk, WiredPeers network, Map<String, Object> settings)
            throws IOException, BootException {
        return start(disk, network, MemoryBackends.on(disk), settings);
    }

    /** Starts a member over a backend. */
    static WiredMember start(
            CrashableDisk disk, WiredPeers network, ActiveBackend backend, Map<String, Object> settings)
            throws IOException, BootException {
        return start(disk, network, backend, settings, UnaryOperator.identity());
    }

    /** Starts a member with other providers. */
    static WiredMember start(
            CrashableDisk disk,
            WiredPeers network,
            ActiveBackend backend,
            Map<String, Object> settings,
            UnaryOperator<MemberDependencies> change)
            throws IOException, BootException {
        WiredMember wired = new WiredMember(disk, network, backend, settings, null, change);
        wired.member.start();
        return wired;
    }

    /** Starts a member that has the auth bundle. */
    static WiredMember startWithAuth(CrashableDisk disk, WiredPeers network, Map<String, Object> settings)
            throws IOException, BootException {
        AuthStores auth = new BucketAuthStores(new SystemClock());
        WiredMember wired =
                new WiredMember(disk, network, MemoryBackends.on(disk), settings, auth, UnaryOperator.identity());
        wired.member.start();
        return wired;
    }

    private WiredMember(
            CrashableDisk kept,
            WiredPeers network,
            ActiveBackend backend,
            Map<String, Object> settings,
            AuthStores auth,
            UnaryOperator<MemberDependencies> change)
            throws IOException, BootException {
        StallingDisk disk = new StallingDisk(kept);
        this.name = (String) settings.get("name");
        this.disk = kept;
        this.stalling = disk;
        MemberDependencies dependencies = change.apply(dependencies(disk, network, backend, meters, auth));
        authenticators = dependencies.authenticators();
        member = ServerLifecycle.open(Flags.options(settings), dependencies, observer(), () -> false, null);
    }

    /** What such a member is made of. */
    static MemberDependencies dependencies(Disk disk, WiredPeers network, ActiveBackend backend, Meters meters) {
        return dependencies(disk, network, backend, meters, null);
    }

    private static MemberDependencies dependencies(
            Disk disk, WiredPeers network, ActiveBackend backend, Meters meters, AuthStores auth) {
        Clock clock = new SystemClock();
        return new MemberDependencies(
                new RaftCores(),
                new SegmentedLogs(disk, clock, Runnable::run, SEGMENT_BYTES),
                new DurableSnapshotFiles(disk, clock),
                new BboltImages(disk),
                backend,
                SmallStores.on(clock),
                new ReplicatedTrees(clock),
                disk,
                clock,
                meters,
                network.transports(),
                new ThreadExecutors(),
                new Random(SEED + disk.hashCode()),
                auth);
    }

    private MemberEvents.Observer observer() {
        return new MemberEvents.Observer() {
            @Override
            public void ready() {
                ready.complete(null);
            }

            @Override
            public void fatal(Throwable cause) {
                fatal.complete(cause);
            }
        };
    }

    /** Flags of a member of a cluster whose tests should not take long. */
    static Map<String, Object> settings(String name, String cluster) {
        Map<String, Object> settings = new HashMap<>();
        settings.put("name", name);
        settings.put("data$_$dir", "/" + name);
        settings.put("compatibility$_$level", "3.4");
        settings.put("initial$_$advertise$_$peer$_$urls", new String[] {"http://" + name + ":1"});
        settings.put("advertise$_$client$_$urls", new String[] {"http://" + name + ":2"});
        settings.put("initial$_$cluster", cluster);
        settings.put("heartbeat$_$interval", 50L);
        settings.put("election$_$timeout", 500L);
        settings.put("strict$_$reconfig$_$check", false);
        settings.put("snapshot$_$count", 50L);
        settings.put("snapshot$_$catchup$_$entries", 5L);
        return settings;
    }

    /** Waits until one of some members leads. An earlier leader may not know yet that its term is over. */
    static WiredMember leaderOf(List<WiredMember> members) {
        return Await.that("a leader")
                .until(
                        () -> members.stream()
                                .filter(member -> member.member.loop().leading())
                                .max(Comparator.comparingLong(
                                        member -> member.member.loop().term())),
                        Optional::isPresent)
                .orElseThrow();
    }

    long id() {
        return member.headers().memberId();
    }

    long applied() {
        return member.state().applied().get();
    }

    Dispatcher requests() {
        return new Dispatcher(UngatedMember.scope(member));
    }

    /** Puts a key; completes with the revision, or with why not. */
    CompletableFuture<Long> put(String key, String value) {
        PutRequest request = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .build();
        FutureReply<PutResponse> reply = new FutureReply<>();
        requests().put(Caller.ANONYMOUS, request, reply);
        return reply.thenApply(response -> response.getHeader().getRevision());
    }

    /** Puts a key through whoever leads, and returns the revision. What was lost with a leader is put again. */
    long putAndWait(String key, String value) throws Exception {
        int attempt = 1;
        while (true) {
            try {
                return put(key, value).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
            } catch (ExecutionException e) {
                if (attempt++ == PUT_ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    /** Puts the keys k0 to k19 in turn. */
    void putMany(int count) throws Exception {
        for (int i = 0; i < count; i++) {
            putAndWait("k" + i % 20, "v" + i);
        }
    }

    /** The value of a key here, or null. */
    @Nullable
    String get(String key) throws Exception {
        var found = member.state()
                .keyValues()
                .range(ByteString.copyFromUtf8(key), null, 0, 0, RangeContent.KEYS_AND_VALUES);
        return found.keyValues().isEmpty()
                ? null
                : found.keyValues().get(0).getValue().toStringUtf8();
    }

    /** The member whose peer URL a request names. */
    static WiredMember at(List<WiredMember> members, PeerRequest request) {
        return members.stream()
                .filter(member -> request.peerUrl().equals("http://" + member.name + ":1"))
                .findFirst()
                .orElseThrow();
    }

    /** What this member's peer port answers. */
    PeerResponse answer(PeerRequest request) {
        String[] parts = request.path().split("\\?", 2);
        Map<String, List<String>> query =
                parts.length == 1 ? Map.of() : Map.of("index", List.of(parts[1].substring("index=".length())));
        Map<String, List<String>> headers = request.headers().entrySet().stream()
                .collect(Collectors.toMap(
                        header -> header.getKey().toLowerCase(Locale.ROOT), header -> List.of(header.getValue())));
        CompletableFuture<PeerResponse> answered = new CompletableFuture<>();
        member.services()
                .answerPeer(
                        new HttpRequest(
                                request.method(), parts[0], query, headers, request.body(), "peer", "127.0.0.1:1", ""),
                        responder(answered));
        return answered.orTimeout(10, TimeUnit.SECONDS).join();
    }

    private static HttpResponder responder(CompletableFuture<PeerResponse> answered) {
        return new FakeResponder() {
            @Override
            public void respond(int status, Map<String, String> headers, byte[] body) {
                answered.complete(new PeerResponse(status, headers, body));
            }

            @Override
            public HttpBody stream(int status, Map<String, String> headers) {
                throw new AssertionError("nothing is streamed here");
            }
        };
    }

    /** etcd's hash of the history. */
    int hash() throws Exception {
        return member.state().keyValues().hashKv(0).hash();
    }

    @Override
    public void close() {
        member.close();
    }
}
