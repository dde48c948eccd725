package dev.quoin.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.log.LogReaders;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.Raft;
import dev.quoin.api.raft.RaftStart;
import dev.quoin.api.raft.Rafts;
import dev.quoin.api.raft.SnapshotSource;
import dev.quoin.api.snapshot.DatabaseImages;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.api.wal.WriteAheadLogs;
import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.itests.support.Await;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.fixture.KeptBackend;
import dev.quoin.server.fixture.MapStore;
import dev.quoin.server.fixture.WiredPeers;
import dev.quoin.server.raft.WalSource;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whole members whose log is longer than their cache. */
@Tag("ci")
@Timeout(240)
final class LogOnDiskTest {

    private static final String LARGE = "x".repeat(1_000_000);
    private static final int PUTS = 12;
    private static final long CACHE_BYTES = 8 << 20;

    private final WiredPeers network = new WiredPeers(new SystemClock());
    private final List<WiredMember> members = new ArrayList<>();

    enum Providers {
        OWN,
        /** Wrappers that pass on only the methods without a default. */
        WRAPPED,
        /** A Raft that does not ask for compacted entries. */
        EARLIER_RAFT,
        /** A WAL that changes the data of large entries. */
        ENCRYPTED,
        ELSEWHERE,
        NO_READER
    }

    @AfterEach
    void closeAll() {
        members.forEach(WiredMember::close);
    }

    @ParameterizedTest
    @EnumSource
    void aFollowerGetsEntriesIfTheyCanBeReadAndOtherwiseASnapshot(Providers providers) throws Exception {
        for (String name : List.of("a", "b", "c")) {
            start(name, "a=http://a:1,b=http://b:1,c=http://c:1", new CrashableDisk(), own -> with(providers, own));
        }
        for (WiredMember member : members) {
            member.ready.get(60, TimeUnit.SECONDS);
        }
        WiredMember follower = members.get((members.indexOf(WiredMember.leaderOf(members)) + 1) % 3);
        WiredMember other = members.get((members.indexOf(follower) + 1) % 3);
        network.isolate(follower.id(), true);
        putLarge(other);
        for (WiredMember member : members) {
            Await.until("a short log on the heap", () -> ask(member, LogOnDiskTest::heapBytes) <= CACHE_BYTES);
        }
        network.isolate(follower.id(), false);

        Await.until("the follower to catch up", () -> follower.applied() >= other.applied());
        assertThat(follower.hash()).isEqualTo(other.hash());
        assertThat(network.snapshots.get() == 0).isEqualTo(providers.compareTo(Providers.WRAPPED) <= 0);
    }

    @Test
    void writesAndSnapshotsGoOnWhileACheckpointIsWrittenAndDoNotHideItsFailure() throws Exception {
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        WiredMember alone = start("a", "a=http://a:1", new CrashableDisk(), own -> {
            DatabaseImages images = wrap(DatabaseImages.class, own.images(), (method, arguments) -> {
                begun.complete(true);
                mayEnd.join();
                throw new IllegalStateException("injected");
            });
            return copy(own, own.rafts(), own.logs(), own.logReaders(), images);
        });
        try {
            alone.ready.get(60, TimeUnit.SECONDS);
            ((MapStore) alone.member.state().store()).pretendNotDurable();
            alone.member.loop().betweenApplies(alone.member.consensus().snapshots()::cutLog);
            alone.putAndWait("k", "v");
            begun.get(60, TimeUnit.SECONDS);
            long before = alone.applied();
            putLarge(alone);
            Await.until(
                    "a snapshot",
                    () -> alone.member.consensus().snapshots().latest().index() > before);
            Await.until("a short log on the heap", () -> ask(alone, LogOnDiskTest::heapBytes) <= CACHE_BYTES);
        } finally {
            mayEnd.complete(true);
        }
        assertThat(alone.fatal.get(20, TimeUnit.SECONDS)).hasMessage("injected");
    }

    @Test
    void aLostStoreIsRebuiltFromALogThatRaftNeverHolds() throws Exception {
        WiredMember before = start("a", "a=http://a:1", new CrashableDisk(), own -> own);
        before.ready.get(60, TimeUnit.SECONDS);
        putLarge(before);
        int hash = before.hash();
        members.remove(0).close();

        List<Long> startedWith = new ArrayList<>();
        WiredMember again = start("a", "a=http://a:1", before.disk, own -> {
            Rafts rafts = wrap(Rafts.class, own.rafts(), (method, arguments) -> {
                if (method.equals("start")) {
                    startedWith.add(bytes(((RaftStart) arguments[1]).entries()));
                }
            });
            return copy(own, rafts, own.logs(), own.logReaders(), own.images());
        });
        again.ready.get(60, TimeUnit.SECONDS);
        assertThat(again.hash()).isEqualTo(hash);
        assertThat(startedWith).singleElement().matches(bytes -> bytes <= CACHE_BYTES + LARGE.length());
    }

    @Test
    void theWalThatIsKeptForFollowersYieldsToAShortDiskAndTheCheckpointStays() throws Exception {
        WiredMember alone = start("a", "a=http://a:1", new CrashableDisk(), own -> own);
        alone.ready.get(60, TimeUnit.SECONDS);
        putLarge(alone);
        alone.member.consensus().snapshots().checkpoint(alone.member.loop(), (bytes, total) -> true);
        assertThat(files(alone, "wal", ".wal")).isGreaterThanOrEqualTo(PUTS);

        alone.stalling.usableBytes(200L << 20);
        alone.member.consensus().snapshots().purgeSoon();
        Await.until("only the segments of --max-wals", () -> files(alone, "wal", ".wal") == 5);
        assertThat(files(alone, "snap", ".checkpoint")).isOne();
    }

    @Test
    void theNextMemberOfTheProcessIsLeftAllEntriesSinceTheSnapshot() throws Exception {
        List<Object> left = new ArrayList<>();
        WiredMember alone = start("a", "a=http://a:1", new CrashableDisk(), own -> {
            WriteAheadLogs logs = wrap(WriteAheadLogs.class, own.logs(), (method, arguments) -> {
                if (method.equals("leaveOpen")) {
                    left.addAll((List<?>) arguments[0]);
                }
            });
            return copy(own, own.rafts(), logs, own.logReaders(), own.images());
        });
        alone.ready.get(60, TimeUnit.SECONDS);
        ((MapStore) alone.member.state().store()).pretendSize(64 << 20);
        putLarge(alone);
        Await.until("a short log on the heap", () -> ask(alone, Raft::firstIndex) > 1);
        members.remove(0).member.close(NextMember.AT_ONCE);

        assertThat(left.stream().map(entry -> ((Entry) entry).index()))
                .isEqualTo(LongStream.rangeClosed(1, alone.applied()).boxed().toList());
    }

    private static long files(WiredMember member, String directory, String suffix) {
        return member.disk.list(Path.of("/a/member", directory)).stream()
                .filter(name -> name.endsWith(suffix))
                .count();
    }

    @Test
    void aBackupGetsEachEntryFromTheWalOrTheHeap() throws Exception {
        WiredMember alone = start("a", "a=http://a:1", new CrashableDisk(), own -> own);
        alone.ready.get(60, TimeUnit.SECONDS);
        alone.putMany(10);
        putLarge(alone);
        long last = alone.applied();
        Await.until("a short log on the heap", () -> ask(alone, Raft::firstIndex) > 12);

        for (long index = 1; index <= last; index++) {
            long after = index;
            WalSource.Slice slice = ask(
                            alone, raft -> alone.member.loop().source().slice(raft, after, last))
                    .get();
            assertThat(slice.term()).isEqualTo(slice.entries().get(0).term());
            assertThat(slice.entries()).hasSizeGreaterThan(after < last ? 1 : 0);
            assertThat(slice.entries().stream().map(Entry::index))
                    .isEqualTo(LongStream.range(after, after + slice.entries().size())
                            .boxed()
                            .toList());
        }
    }

    private WiredMember start(String name, String cluster, CrashableDisk disk, UnaryOperator<MemberDependencies> change)
            throws Exception {
        Map<String, Object> settings = WiredMember.settings(name, cluster);
        settings.remove("snapshot$_$catchup$_$entries");
        settings.put("pre$_$vote", "true");
        settings.put("election$_$timeout", 2_000L);
        WiredMember member = WiredMember.start(disk, network, new KeptBackend(), settings, change);
        members.add(member);
        return member;
    }

    private static void putLarge(WiredMember member) throws Exception {
        for (int i = 0; i < PUTS; i++) {
            member.putAndWait("k" + i, LARGE);
        }
    }

    private static <T> T ask(WiredMember member, Function<Raft, T> question) throws Exception {
        CompletableFuture<T> answer = new CompletableFuture<>();
        member.member.loop().inspect(raft -> answer.complete(question.apply(raft)));
        return answer.get(60, TimeUnit.SECONDS);
    }

    private static long heapBytes(Raft raft) {
        return bytes(raft.entries(raft.firstIndex(), raft.lastIndex() + 1));
    }

    private static long bytes(List<Entry> entries) {
        return entries.stream().mapToLong(Entry::size).sum();
    }

    private static MemberDependencies with(Providers providers, MemberDependencies own) {
        if (providers == Providers.OWN) {
            return own;
        }
        BiConsumer<String, Object[]> change = (method, arguments) -> {
            for (int i = 0; i < arguments.length; i++) {
                if (providers == Providers.EARLIER_RAFT && arguments[i] instanceof SnapshotSource source) {
                    arguments[i] = (SnapshotSource) () -> source.latest();
                } else if (providers == Providers.ELSEWHERE && arguments[i] instanceof Path directory) {
                    arguments[i] = directory.resolve("elsewhere");
                } else if (providers == Providers.ENCRYPTED && method.equals("save") && i == 1) {
                    arguments[i] = ((List<?>) arguments[i])
                            .stream().map(entry -> encrypted((Entry) entry)).toList();
                }
            }
        };
        return copy(
                own,
                wrap(Rafts.class, own.rafts(), change),
                wrap(WriteAheadLogs.class, own.logs(), change),
                providers == Providers.NO_READER ? null : own.logReaders(),
                own.images());
    }

    private static Entry encrypted(Entry entry) {
        byte[] data = entry.data().clone();
        if (data.length > 1_000) {
            data[1_000] ^= 1;
        }
        return new Entry(entry.type(), entry.term(), entry.index(), data);
    }

    /** Wraps a service, and the state machines and logs that it makes. {@code before} may change the arguments of a call. */
    private static <T> T wrap(Class<T> type, Object next, BiConsumer<String, Object[]> before) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, given) -> {
                    Object[] arguments = given == null ? new Object[0] : given;
                    before.accept(method.getName(), arguments);
                    if (method.isDefault() && type != DatabaseImages.class) {
                        return InvocationHandler.invokeDefault(proxy, method, arguments);
                    }
                    try {
                        Object result = method.invoke(next, arguments);
                        boolean made = result instanceof Raft || result instanceof WriteAheadLog;
                        return made ? wrap(method.getReturnType(), result, before) : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    private static MemberDependencies copy(
            MemberDependencies own, Rafts rafts, WriteAheadLogs logs, LogReaders readers, DatabaseImages images) {
        return new MemberDependencies(
                rafts,
                logs,
                readers,
                own.snapshots(),
                images,
                own.backend(),
                own.keyValues(),
                own.v2stores(),
                own.disk(),
                own.clock(),
                own.meters(),
                own.peers(),
                own.executors(),
                own.random(),
                own.auth(),
                own.discovery(),
                own.filters(),
                own.authenticators(),
                own.backlog());
    }
}
