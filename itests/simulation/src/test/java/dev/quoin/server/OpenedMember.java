package dev.quoin.server;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.ActiveBackend;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.env.Clock;
import dev.quoin.api.env.Disk;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.api.mvcc.FutureRevisionException;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.mvcc.MvccStores;
import dev.quoin.api.mvcc.RangeContent;
import dev.quoin.api.peer.PeerTransports;
import dev.quoin.api.raft.Rafts;
import dev.quoin.api.server.AuthRequests;
import dev.quoin.api.server.ClusterRequests;
import dev.quoin.api.server.KeyValueRequests;
import dev.quoin.api.server.LeaseRequests;
import dev.quoin.api.server.MaintenanceRequests;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.V2Requests;
import dev.quoin.api.server.WatchRequests;
import dev.quoin.api.status.Problem;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.api.wal.WriteAheadLogs;
import dev.quoin.auth.BucketAuthStores;
import dev.quoin.rpc.etcdserverpb.AlarmMember;
import dev.quoin.rpc.etcdserverpb.AlarmType;
import dev.quoin.server.admission.ClusterSearch;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.bootstrap.KeptIndex;
import dev.quoin.server.bootstrap.ListedPlace;
import dev.quoin.server.concurrent.MemberExecutors;
import dev.quoin.server.config.MemberConfig;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.dispatch.Dispatcher;
import dev.quoin.server.dispatch.Scope;
import dev.quoin.server.dispatch.ScopedWatches;
import dev.quoin.server.http.VersionHandler;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.snapshot.BboltImages;
import dev.quoin.snapshot.DurableSnapshotFiles;
import dev.quoin.v2store.ReplicatedTrees;
import dev.quoin.wal.SegmentedLogs;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** Opens the package for a simulation: a whole member that runs wherever its world lets it run. */
public final class OpenedMember {

    private static final long SEGMENT_BYTES = 16 << 10;

    private final EtcdServer member;
    private final Dispatcher requests;
    private final Dispatcher gated;

    /** What a world gives a member. */
    public record Context(
            Rafts rafts,
            WriteAheadLogs logs,
            Disk disk,
            Clock clock,
            ActiveBackend backend,
            MvccStores keyValues,
            PeerTransports peers,
            MemberExecutors executors,
            RandomGenerator random) {}

    private OpenedMember(EtcdServer member, MemberOptions options) {
        MemberStatus status = new MemberStatus(options);
        status.started(member);
        this.gated = new Dispatcher(new Scope(status, "simulation"));
        this.member = member;
        this.requests = new Dispatcher(UngatedMember.scope(member));
    }

    /** The logs of one process. */
    public static WriteAheadLogs logs(Disk disk, Clock clock) {
        return new SegmentedLogs(disk, clock, Runnable::run, SEGMENT_BYTES);
    }

    /**
     * Opens a member; {@link #start} begins it.
     *
     * @param settings flags by their names in {@link MemberConfig}; defaults for the others
     */
    public static OpenedMember open(
            Map<String, Object> settings,
            Context context,
            ListedPlace found,
            Runnable reopen,
            Consumer<Throwable> fatal)
            throws IOException, BootException {
        MemberOptions options = Flags.options(settings);
        MemberEvents.Observer observer = new MemberEvents.Observer() {
            @Override
            public void ready() {}

            @Override
            public void reopen() {
                reopen.run();
            }

            @Override
            public void fatal(Throwable cause) {
                fatal.accept(cause);
            }
        };
        EtcdServer opened = ServerLifecycle.open(options, dependencies(options, context), observer, () -> false, found);
        if (options.isListed()) {
            try {
                opened.services().automatic().checkStart();
            } catch (IOException | BootException e) {
                opened.close();
                throw e;
            }
        }
        return new OpenedMember(opened, options);
    }

    /** Does what precedes {@link #open}, and returns the search whose result it needs, if any. */
    public static Optional<ClusterSearch> prepare(Map<String, Object> settings, Context context)
            throws IOException, BootException {
        MemberOptions options = Flags.options(settings);
        return ServerLifecycle.prepare(options, dependencies(options, context));
    }

    private static MemberDependencies dependencies(MemberOptions options, Context context) {
        KeptIndex index = new KeptIndex(context.keyValues(), options.directory(), context.disk());
        return new MemberDependencies(
                context.rafts(),
                context.logs(),
                new DurableSnapshotFiles(context.disk(), context.clock()),
                new BboltImages(context.disk()),
                context.backend(),
                index,
                new ReplicatedTrees(context.clock()),
                context.disk(),
                context.clock(),
                Meters.NONE,
                context.peers(),
                context.executors(),
                context.random(),
                new BucketAuthStores(
                        context.clock(), () -> new Random(context.clock().nanos())));
    }

    public long clusterId() {
        return member.headers().clusterId();
    }

    /** Returns why the readiness check {@code membership} fails, or the empty string. */
    public String membershipProblem() {
        return member.services().automatic().problem().map(Problem::text).orElse("");
    }

    public String snapshotProblem() {
        return member.peers().snapshotProblem();
    }

    public String membershipWarning() {
        return member.services().automatic().warning();
    }

    public String fenceReason() {
        return member.integrity().fenceReason();
    }

    public String growthWarning() {
        return member.services().kv().growth().warning();
    }

    /** This member as the v3 services see it. */
    public Member service() {
        return new ServedMember(member, requests, watches());
    }

    public AuthRequests auth() {
        return member.services().auth().service();
    }

    public void start() {
        member.start();
    }

    /** Hands leadership over, if there is anything to hand over and somebody to take it. */
    public void transferLeadership(Runnable done) {
        member.transferLeadership(done);
    }

    public long transferMillisMax() {
        return member.transferMillisMax();
    }

    /** Stops in good order. */
    public void close() {
        member.close();
    }

    /** Stops in good order, and leaves what it can to the next member of this process. */
    public void closeForAnother() {
        member.close(NextMember.AT_ONCE);
    }

    public long id() {
        return member.headers().memberId();
    }

    public long applied() {
        return member.state().applied().get();
    }

    /** The key-value store, which a snapshot replaces. */
    public MvccStore store() {
        return member.state().keyValues();
    }

    public long revision() {
        return member.state().keyValues().revision();
    }

    /** etcd's hash of the history since the last compaction. */
    public int hash() throws Exception {
        return member.state().keyValues().hashKv(0).hash();
    }

    /** The whole state as it would be sent to another member. */
    public BackendSnapshot pinned() throws IOException {
        return member.state().store().pin();
    }

    public KeyValueRequests keyValues() {
        return requests;
    }

    /** As {@link #keyValues}, but only while the member serves clients. */
    public Dispatcher gated() {
        return gated;
    }

    public Set<String> keys() {
        try {
            return store()
                    .range(
                            ByteString.copyFromUtf8("k"),
                            ByteString.copyFromUtf8("l"),
                            0,
                            0,
                            RangeContent.KEYS_AND_VALUES)
                    .keyValues()
                    .stream()
                    .map(pair -> pair.getKey().toStringUtf8())
                    .collect(Collectors.toSet());
        } catch (IOException | CompactedException | FutureRevisionException e) {
            throw new AssertionError(e);
        }
    }

    public Optional<V2Requests> v2() {
        return member.ready() ? Optional.of(member.services().v2().service()) : Optional.empty();
    }

    public V2Store tree() {
        return member.state().tree();
    }

    public LeaseRequests leases() {
        return requests;
    }

    public WatchRequests watches() {
        return new ScopedWatches(UngatedMember.scope(member));
    }

    /** Answers a request of another member to the peer port. */
    public void answer(HttpRequest request, HttpResponder responder) {
        if (request.path().equals("/version")) {
            VersionHandler.handle(request, responder, Optional.of(member.versions()));
        } else {
            member.services().answerPeer(request, responder);
        }
    }

    public ClusterRequests cluster() {
        return requests;
    }

    public MaintenanceRequests maintenance() {
        return requests;
    }

    public List<AlarmMember> alarms() {
        return member.state().alarms().get(AlarmType.NONE);
    }

    /** Whether there is a key that begins so. */
    public boolean holds(String prefix) throws IOException {
        ByteString from = ByteString.copyFromUtf8(prefix);
        ByteString to = ByteString.copyFromUtf8(prefix + (char) 127);
        try {
            return member.state()
                            .keyValues()
                            .range(from, to, 0, 0, RangeContent.COUNT)
                            .count()
                    > 0;
        } catch (CompactedException | FutureRevisionException e) {
            throw new AssertionError(e);
        }
    }

    /** Grows and shrinks with what is stored, physically. */
    public long storedBytes() {
        return member.state().store().sizeOnDisk();
    }

    @Override
    public String toString() {
        return "applied " + applied() + ", revision " + revision() + ", stores " + storedBytes() + " bytes, version "
                + clusterVersion() + ", " + leaseCount() + " leases, alarms " + alarms();
    }

    /** How many leases there are. */
    public int leaseCount() {
        return member.state().keyValues().lessor().leases().size();
    }

    public String clusterVersion() {
        return member.state().membership().clusterVersion();
    }

    /** Where the members are reached, by id. */
    public Map<Long, List<String>> members() {
        return member.state().membership().members().stream()
                .collect(Collectors.toMap(ClusterMember::id, ClusterMember::peerUrls));
    }

    /** The members that vote, and those that do not. */
    public Set<Long> members(boolean learners) {
        return member.state().membership().members().stream()
                .filter(each -> each.learner() == learners)
                .map(ClusterMember::id)
                .collect(Collectors.toSet());
    }
}
