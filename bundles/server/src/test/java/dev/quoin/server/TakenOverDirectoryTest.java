package dev.quoin.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quoin.api.backend.ActiveBackend;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.peer.SnapshotCargo;
import dev.quoin.api.peer.SnapshotSink;
import dev.quoin.api.raft.ConfChange;
import dev.quoin.api.raft.ConfChangeType;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.snapshot.DamagedImageException;
import dev.quoin.api.snapshot.DigestChannel;
import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.Crash;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.env.fixture.FaultyDisk;
import dev.quoin.env.fixture.ForwardingDisk;
import dev.quoin.env.fixture.ForwardingFile;
import dev.quoin.itests.support.Await;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.membershippb.ClusterVersionSetRequest;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.fixture.FlippedBits;
import dev.quoin.server.fixture.KeptBackend;
import dev.quoin.server.fixture.MapStore;
import dev.quoin.server.fixture.WiredPeers;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.snapshot.ReceivedDatabases;
import dev.quoin.snapshot.BboltImages;
import dev.quoin.snapshot.DurableSnapshotFiles;
import dev.quoin.wal.SegmentedLogs;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A directory as etcd leaves it: a log that begins behind a {@code .snap}, and beside that a {@code db} that has or has not
 * reached it.
 */
@Timeout(60)
final class TakenOverDirectoryTest {

    private static final Map<String, Object> SETTINGS = settings();
    private static final Path WAL = Path.of("/a/member/wal");
    private static final Path SNAP = Path.of("/a/member/snap");
    private static final Path DATABASE = SNAP.resolve("db");
    private static final String VALUE = "v".repeat(2_000);
    private static final byte[] NOTHING = {};
    private static final long LARGE_BYTES = 32 << 20;

    private final CrashableDisk written = new CrashableDisk();
    private final KeptBackend newest = new KeptBackend();
    private KeptBackend older = newest;
    private CrashableDisk disk = written;
    private long snapshotIndex;

    private static Map<String, Object> settings() {
        Map<String, Object> settings = WiredMember.settings("a", "a=http://a:1");
        settings.put("snapshot$_$count", 60L);
        return settings;
    }

    @BeforeEach
    void writeALog() throws Exception {
        try (WiredMember member = WiredMember.start(written, new WiredPeers(new SystemClock()), newest, SETTINGS)) {
            member.ready.get(30, TimeUnit.SECONDS);
            for (int i = 0; i < 100; i++) {
                if (i == 20) {
                    older = newest.copy();
                }
                member.put("k" + i, VALUE).get(30, TimeUnit.SECONDS);
            }
            // The one snapshot, with its mark; there are too few entries for a second.
            Await.until(
                    "the snapshot", () -> member.member.consensus().snapshots().latest() != null);
        }
        disk = written.crashed(Crash.KEEP_UNSYNCED, new Random(0));
        snapshotIndex =
                numbers(SNAP, ".snap").stream().mapToLong(Long::longValue).max().orElseThrow();
        for (String name : disk.list(SNAP)) {
            if (!name.endsWith(".snap")) {
                disk.delete(SNAP.resolve(name));
            }
        }
        List<Long> segments = numbers(WAL, ".wal");
        long first = segments.stream()
                .filter(begins -> begins <= snapshotIndex)
                .mapToLong(Long::longValue)
                .max()
                .orElse(0);
        assertThat(first).as("the log no longer reaches back").isPositive();
        for (String name : disk.list(WAL)) {
            if (number(name, ".wal") < first) {
                disk.delete(WAL.resolve(name));
            }
        }
        assertThat(index(older)).isLessThan(snapshotIndex);
        assertThat(index(newest)).isGreaterThan(snapshotIndex);
    }

    @Test
    void isTakenOverByItsDatabaseAndTheLogBehindTheSnapshot() throws Exception {
        write(newest, DATABASE);
        KeptBackend backend = new KeptBackend();
        assertHolds(backend);
        assertThat(disk.list(SNAP)).contains("db.imported").doesNotContain("db");
        assertHolds(backend);
    }

    /** A backend in memory is lost with every end of the process. */
    @Test
    void isRebuiltFromTheDatabaseThatWasTakenOverWhereTheBackendIsLost() throws Exception {
        write(newest, DATABASE);
        assertHolds(new KeptBackend());
        disk = disk.crashed(Crash.LOSE_UNSYNCED, new Random(0));
        disk.delete(SNAP.resolve("db.imported"));
        assertHolds(new KeptBackend());
    }

    @Test
    void isTakenOverByTheDatabaseThatCameWithTheSnapshotWhereItsOwnIsOlder() throws Exception {
        write(older, DATABASE);
        write(newest, atSnapshot(".snap.db"));
        assertHolds(new KeptBackend());
        assertThat(disk.list(SNAP)).doesNotContain("db");
    }

    @Test
    void isRefusedWhereNoDatabaseReachesTheSnapshotAndLeftAsItWas() throws Exception {
        write(older, DATABASE);
        byte[] before = disk.bytes(DATABASE);
        KeptBackend backend = new KeptBackend();
        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(() -> open(backend).close())
                    .isInstanceOf(BootException.class)
                    .hasMessageContaining(
                            "ends at index " + index(older) + ", before the newest snapshot at " + snapshotIndex);
            assertThat(disk.bytes(DATABASE)).isEqualTo(before);
        }
        write(newest, DATABASE);
        assertHolds(backend);
    }

    /** Without the auth bundle everybody would be let in. */
    @Test
    void isRefusedWhereAuthenticationIsEnabledAndLeftAsItWas() throws Exception {
        enableAuthentication(newest);
        write(newest, DATABASE);
        byte[] before = disk.bytes(DATABASE);
        KeptBackend backend = new KeptBackend();
        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(() -> open(backend).close())
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("authentication is enabled")
                    .hasMessageContaining("add the feature auth");
            assertThat(disk.bytes(DATABASE)).isEqualTo(before);
        }
    }

    @Test
    void isNotOpenedWhereAuthenticationIsEnabledInTheBackend() throws Exception {
        KeptBackend enabled = newest.copy();
        enableAuthentication(enabled);
        WiredPeers network = new WiredPeers(new SystemClock());
        assertThatThrownBy(() -> WiredMember.start(disk, network, enabled, SETTINGS))
                .hasMessageContaining("authentication is enabled");
        try (WiredMember member = WiredMember.start(disk, network, newest.copy(), SETTINGS)) {
            member.ready.get(30, TimeUnit.SECONDS);
            assertThat(member.get("k99")).isEqualTo(VALUE);
        }
    }

    @Test
    void ofANewerEtcdIsRefusedBeforeTheImportWithoutTheAdviceOfALevel() throws Exception {
        setClusterVersion("3.8.0");
        write(newest, DATABASE);
        List<String> before = disk.list(SNAP);
        assertThatThrownBy(() -> open(new KeptBackend()).close())
                .isInstanceOf(BootException.class)
                .hasMessageContaining("no level above 3.7")
                .hasMessageNotContaining("--compatibility-level");
        assertThat(disk.list(SNAP)).containsAll(before).noneMatch(name -> name.endsWith(".checkpoint"));
    }

    /** etcd was killed before its database had the new version. The log of a downgraded cluster only passes through it. */
    @ParameterizedTest
    @CsvSource({"3.8.0, true", "3.8.0 3.4.0, false"})
    void isRefusedBeforeTheTakeoverIfItsLogEndsAtAHigherVersion(String versions, boolean refused) throws Exception {
        write(newest, DATABASE);
        try (OpenedDirectory opened = open(new KeptBackend())) {
            List<Entry> logged = opened.booted().entries();
            long index = logged.get(logged.size() - 1).index();
            HardState state = opened.booted().hardState();
            for (String version : versions.split(" ", -1)) {
                byte[] data = InternalRaftRequest.newBuilder()
                        .setClusterVersionSet(
                                ClusterVersionSetRequest.newBuilder().setVer(version))
                        .build()
                        .toByteArray();
                Entry entry = new Entry(EntryType.NORMAL, state.term(), ++index, data);
                opened.booted().log().save(new HardState(state.term(), state.vote(), index), List.of(entry));
            }
            opened.booted().log().sync();
        }
        disk.rename(SNAP.resolve("db.imported"), DATABASE);
        if (refused) {
            assertThatThrownBy(() -> open(new KeptBackend()).close())
                    .isInstanceOf(BootException.class)
                    .hasMessageContaining("no level above 3.7");
        } else {
            open(new KeptBackend()).close();
        }
        assertThat(disk.exists(DATABASE)).isEqualTo(refused);
    }

    /** The buckets are ahead of the snapshot, and the replay must end at their membership. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void isTakenOverWithoutAV2Tree(boolean hasFile) throws Exception {
        WiredPeers network = new WiredPeers(new SystemClock());
        Map<String, Object> settings = settings();
        settings.put("snapshot$_$count", 1_000L);
        List<ClusterMember> members;
        try (WiredMember first = WiredMember.start(disk, network, newest, settings)) {
            first.ready.get(30, TimeUnit.SECONDS);
            assertThat(changeMembership(first, ConfChangeType.ADD_LEARNER_NODE, 2))
                    .isTrue();
            assertThat(changeMembership(first, ConfChangeType.ADD_LEARNER_NODE, 3))
                    .isFalse();
            assertThat(changeMembership(first, ConfChangeType.REMOVE_NODE, 2)).isTrue();
            members = first.member.state().membership().members();
        }
        setClusterVersion("3.7.0");
        write(newest, DATABASE);
        DurableSnapshotFiles files = new DurableSnapshotFiles(disk, new SystemClock());
        SnapshotMetadata point = files.newestStored(SNAP, new SegmentedLogs(disk, new SystemClock()).marks(WAL))
                .orElseThrow()
                .metadata();
        for (String name : disk.list(SNAP)) {
            if (!name.equals("db")) {
                disk.delete(SNAP.resolve(name));
            }
        }
        if (hasFile) {
            files.save(SNAP, point, StoredBytes.of(new byte[0]));
        }

        settings.put("compatibility$_$level", "3.7");
        KeptBackend backend = new KeptBackend();
        for (int start = 0; start < 2; start++) {
            try (WiredMember member = WiredMember.start(disk, network, backend, settings)) {
                member.ready.get(30, TimeUnit.SECONDS);
                assertThat(member.get("k99")).isEqualTo(VALUE);
                assertThat(member.member.state().membership().members()).isEqualTo(members);
                assertThat(disk.list(SNAP)).contains("db.imported").doesNotContain("db");
            }
        }
    }

    private static boolean changeMembership(WiredMember member, ConfChangeType type, long id) throws Exception {
        String subject = "{\"id\":" + id + ",\"peerURLs\":[\"http://b:1\"],\"isLearner\":true}";
        CompletableFuture<Boolean> applied = new CompletableFuture<>();
        member.member
                .services()
                .pipeline()
                .proposals()
                .propose(
                        proposal -> ConfChange.single(proposal, type, id, subject.getBytes(StandardCharsets.UTF_8)),
                        outcome -> applied.complete(outcome.failure() == null));
        return applied.get(30, TimeUnit.SECONDS);
    }

    private void setClusterVersion(String version) throws IOException {
        StoreTxn txn = newest.open(SNAP).begin();
        txn.put(
                Bucket.CLUSTER,
                "clusterVersion".getBytes(StandardCharsets.UTF_8),
                version.getBytes(StandardCharsets.UTF_8));
        txn.end();
    }

    private static void enableAuthentication(KeptBackend backend) throws IOException {
        StoreTxn txn = backend.open(SNAP).begin();
        txn.put(Bucket.AUTH, "authEnabled".getBytes(StandardCharsets.UTF_8), new byte[] {1});
        txn.end();
    }

    /** An etcd that ends with "failed to recover v3 backend from snapshot" leaves an empty database behind. */
    @Test
    void isRefusedWhereTheDatabaseIsGoneOrEmpty() throws Exception {
        assertThatThrownBy(() -> open(new KeptBackend()).close())
                .isInstanceOf(BootException.class)
                .hasMessageContaining("lacks entries that the log no longer holds")
                .hasMessageContaining("restore the backend directory or a snapshot");
        assertThat(disk.list(SNAP)).doesNotContain("db", "db.imported");
        write(new MapStore(), DATABASE);
        assertThatThrownBy(() -> open(new KeptBackend()).close())
                .isInstanceOf(BootException.class)
                .hasMessageContaining("ends at index 0, before the newest snapshot");
    }

    @Test
    void isTakenOverAgainWhereACrashCutTheImportShort() throws Exception {
        write(newest, DATABASE);
        KeptBackend backend = new KeptBackend();
        StateStore begun = backend.open(SNAP);
        StoreTxn txn = begun.begin();
        txn.put(Bucket.LOCAL, "importing".getBytes(StandardCharsets.UTF_8), NOTHING);
        txn.put(Bucket.META, "consistent_index".getBytes(StandardCharsets.UTF_8), bytes(index(newest)));
        txn.put(Bucket.ALARM, new byte[] {1}, NOTHING);
        txn.end();
        assertHolds(backend);
        assertThat(backend.open(SNAP).get(Bucket.ALARM, new byte[] {1})).isNull();
        assertThat(disk.list(SNAP)).contains("db.imported");
    }

    /** Where it were renamed before, a crash would leave neither; after the import, no start writes the checkpoint. */
    @Test
    void hasItsDatabaseAndACheckpointUntilTheImportIsDurable() throws Exception {
        write(newest, DATABASE);
        KeptBackend backend = new KeptBackend();
        List<Boolean> named = new ArrayList<>();
        StateStore watched = forwarding(StateStore.class, backend.open(SNAP), method -> {
            if (method.equals("commit")) {
                named.add(disk.exists(DATABASE) && disk.exists(atSnapshot(".checkpoint")));
            }
        });
        open(opening(backend, watched)).close();
        assertThat(named).isNotEmpty().containsOnly(true);
        assertThat(disk.list(SNAP)).contains("db.imported");
    }

    /** A backend in memory has no lock of its own that would keep the offline tools out. */
    @Test
    void isLockedDuringTheImport() throws Exception {
        write(newest, DATABASE);
        KeptBackend backend = new KeptBackend();
        SegmentedLogs other = new SegmentedLogs(disk, new SystemClock());
        List<Throwable> refusals = new ArrayList<>();
        StateStore watched = forwarding(StateStore.class, backend.open(SNAP), method -> {
            if (method.equals("commit")) {
                refusals.add(catchThrowable(() -> other.checkUnused(WAL)));
            }
        });
        open(opening(backend, watched)).close();
        assertThat(refusals)
                .isNotEmpty()
                .allSatisfy(refusal -> assertThat(refusal).hasMessageContaining("in use"));
        other.checkUnused(WAL);
    }

    @Test
    void aFullDiskIsReportedWithWhatHelps() throws Exception {
        write(newest, DATABASE);
        Disk full = new ForwardingDisk(disk) {
            @Override
            public DiskFile create(Path file) throws IOException {
                if (file.toString().contains(".checkpoint")) {
                    throw new IOException("No space left on device");
                }
                return super.create(file);
            }
        };
        KeptBackend backend = new KeptBackend();
        assertThatThrownBy(() -> OpenedDirectory.open(full, backend, SETTINGS).close())
                .hasMessageContaining(
                        DATABASE + " to a checkpoint: No space left on device; the database is unchanged");
        assertHolds(backend);
    }

    private static ActiveBackend opening(KeptBackend backend, StateStore store) {
        return (ActiveBackend) Proxy.newProxyInstance(
                ActiveBackend.class.getClassLoader(),
                new Class<?>[] {ActiveBackend.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "openNext" -> store;
                    case "activate" -> null;
                    default -> method.invoke(backend, arguments);
                });
    }

    /** The same, which tells beforehand what it is asked. */
    private static <T> T forwarding(Class<T> type, T target, Consumer<String> asked) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    asked.accept(method.getName());
                    return method.invoke(target, arguments);
                }));
    }

    @Test
    void aDamagedDatabaseIsRefusedWithWhatHelpsAndTakenOverOnceAWholeOneIsThere() throws Exception {
        write(newest, DATABASE);
        disk.flipBit(DATABASE, 3 << 12, 0);
        KeptBackend backend = new KeptBackend();
        assertThatThrownBy(() -> open(backend).close())
                .isInstanceOf(BootException.class)
                .hasMessageContaining("page 3 says that it is page")
                .hasMessageContaining("copy the file back from a backup");
        disk.flipBit(DATABASE, 3 << 12, 0);
        assertHolds(backend);
    }

    /** A crash between import and renaming leaves one, and so does who copies a file back. */
    @Test
    void isNotTakenOverOnceMoreWhereADatabaseLiesBesideAWholeBackend() throws Exception {
        write(older, DATABASE);
        assertHolds(newest.copy());
        assertThat(disk.list(SNAP)).contains("db.imported").doesNotContain("db");
    }

    @Test
    void theDatabaseOfAnEtcdThatWasStartedByMistakeDoesNotReplaceTheImportedOne() throws Exception {
        write(newest, DATABASE);
        KeptBackend backend = new KeptBackend();
        assertHolds(backend);
        byte[] imported = disk.bytes(SNAP.resolve("db.imported"));
        write(older, DATABASE);
        assertHolds(backend);
        assertThat(disk.bytes(SNAP.resolve("db.imported"))).isEqualTo(imported);
        assertThat(disk.list(SNAP)).contains("db.set-aside").doesNotContain("db");
    }

    @Test
    void aStartDeletesOnlyItsOwnTemporaryFiles() throws Exception {
        write(newest, DATABASE);
        write(older, SNAP.resolve("tmp7"));
        write(older, SNAP.resolve("tmp-copy.db"));
        assertHolds(new KeptBackend());
        assertThat(disk.list(SNAP)).contains("tmp-copy.db").doesNotContain("tmp7");
    }

    /** An etcd that has run on the directory since has cut the log that the backend would need. */
    @Test
    void isTakenOverOnceMoreWhereTheBackendEndsBeforeTheSnapshot() throws Exception {
        write(newest, DATABASE);
        assertHolds(older.copy());
        assertThat(disk.list(SNAP)).contains("db.imported").doesNotContain("db");
    }

    @Test
    void isNotRebuiltFromAnotherMembersDatabaseThatIsBehindTheLog() throws Exception {
        write(older, SNAP.resolve("rebuild.db"));
        assertHolds(newest.copy());
        assertThat(disk.list(SNAP)).contains("rebuild.db.refused").doesNotContain("rebuild.db");
        write(newest, SNAP.resolve("rebuild.db"));
        assertHolds(older.copy());
    }

    @Test
    void aReceivedDatabaseThatEndsBeforeItsSnapshotIsRefused() throws Exception {
        ReceivedDatabases received =
                new ReceivedDatabases(Flags.options(SETTINGS).directory(), disk, new BboltImages(disk));
        Path file = SNAP.resolve("tmp1");
        write(older, file);
        assertThatThrownBy(() -> received.accept(file, snapshotIndex))
                .isInstanceOf(DamagedImageException.class)
                .hasMessageContaining("the entries in between would be lost");
        assertThat(disk.list(SNAP)).noneMatch(name -> name.startsWith("tmp") || name.endsWith(".snap.db"));
    }

    @Test
    void isNotRebuiltFromACheckpointOfItsDatabaseWithAFlippedBit() throws Exception {
        write(newest, DATABASE);
        byte[] before = disk.bytes(DATABASE);
        assertHolds(new KeptBackend());
        assertThat(disk.bytes(SNAP.resolve("db.imported"))).isEqualTo(before);
        FlippedBits.inValue(disk, atSnapshot(".checkpoint"), VALUE);
        assertThatThrownBy(() -> open(new KeptBackend()).close())
                .isInstanceOf(BootException.class)
                .hasMessageContaining("there is no checkpoint to rebuild it from");
        assertThat(disk.exists(atSnapshot(".checkpoint.broken"))).isTrue();
    }

    @Test
    void aReceivedDatabaseWithAFlippedBitIsRefusedUntilAnotherIsFetched() throws Exception {
        ReceivedDatabases received =
                new ReceivedDatabases(Flags.options(SETTINGS).directory(), disk, new BboltImages(disk));
        write(newest, Path.of("/a/sent"));
        SnapshotSink sink = received.sink(SnapshotCargo.DATABASE);
        sink.write(ByteBuffer.wrap(disk.bytes(Path.of("/a/sent"))));
        received.accept(sink.finish(), snapshotIndex);
        FlippedBits.inValue(disk, atSnapshot(".snap.db"), VALUE);
        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(() -> open(new KeptBackend()).close())
                    .isInstanceOf(BootException.class)
                    .hasMessageContaining(".snap.db does not match the SHA-256")
                    .hasMessageContaining("etcdutl rebuild");
        }
        write(newest, SNAP.resolve("rebuild.db"));
        assertHolds(new KeptBackend());
        assertHolds(new KeptBackend());
    }

    @Test
    void isNotRebuiltFromAnotherMembersDatabaseWithAFlippedBit() throws Exception {
        Path fetched = SNAP.resolve("rebuild.db");
        try (BackendSnapshot pinned = newest.open(SNAP).pin();
                DiskFile target = disk.create(fetched)) {
            DigestChannel channel = new DigestChannel(target.appender());
            new BboltImages(disk).prepare(pinned).writeTo(channel, bytes -> {});
            channel.finish();
        }
        FlippedBits.inValue(disk, fetched, VALUE);
        assertHolds(newest.copy());
        assertThat(disk.list(SNAP)).contains("rebuild.db.refused");
    }

    @Test
    void aLargeDatabaseIsIndexedAsItIsImportedAndBecomesTheCheckpoint() throws Exception {
        write(newest, DATABASE);
        try (OpenedDirectory opened = OpenedDirectory.open(withLargeDatabase(disk), new KeptBackend(), SETTINGS)) {
            assertThat(opened.booted().imported().revision()).isEqualTo(101);
        }
        assertThat(disk.bytes(atSnapshot(".checkpoint"))).isEqualTo(disk.bytes(SNAP.resolve("db.imported")));
        disk.delete(SNAP.resolve("db.imported"));
        assertHolds(new KeptBackend());
    }

    @Test
    void aLargeDatabaseIsVerifiedAtOnceIfTheScanIsOffOrItsDigestMayBeOutdated() throws Exception {
        write(newest, DATABASE);
        Map<String, Object> withoutScan = settings();
        withoutScan.put("scrub$_$rate", 0L);
        assertVerifiedAtOnce(disk.crashed(Crash.KEEP_UNSYNCED, new Random(0)), withoutScan);
        try (DiskFile file = disk.open(DATABASE)) {
            file.write(ByteBuffer.allocate(32), file.size());
        }
        assertVerifiedAtOnce(disk, SETTINGS);
    }

    private void assertVerifiedAtOnce(Disk on, Map<String, Object> settings) throws Exception {
        try (OpenedDirectory opened = OpenedDirectory.open(withLargeDatabase(on), new KeptBackend(), settings)) {
            assertThat(opened.booted().imported()).isNull();
        }
        assertThat(new BboltImages(on).verifyDigest(atSnapshot(".checkpoint"))).isTrue();
    }

    @Test
    void aLargeDatabaseSurvivesACrashAtEachStepAndThenTheLossOfTheBackend() throws Exception {
        write(newest, DATABASE);
        CrashableDisk original = disk;
        boolean interrupted = true;
        for (int step = 0; interrupted; step++) {
            CrashableDisk running = original.crashed(Crash.KEEP_UNSYNCED, new Random(0));
            running.syncDirectory(SNAP);
            FaultyDisk faulty = FaultyDisk.failingFrom(running, step);
            KeptBackend backend = new KeptBackend();
            Throwable failure = catchThrowable(() -> OpenedDirectory.open(withLargeDatabase(faulty), backend, SETTINGS)
                    .close());
            interrupted = faulty.failed();
            assertThat(interrupted || failure == null)
                    .as("step %d: %s", step, failure)
                    .isTrue();
            for (Crash crash : Crash.values()) {
                disk = running.crashed(crash, new Random(step));
                assertHolds(backend.copy());
                assertThat(disk.bytes(SNAP.resolve("db.imported"))).isEqualTo(original.bytes(DATABASE));
                assertHolds(new KeptBackend());
            }
        }
    }

    @Test
    @Tag("long")
    void aBadCopyOfALargeDatabaseIsFoundWhileTheMemberServesAndIsRebuiltWithLaterWrites() throws Exception {
        write(newest, DATABASE);
        try (DiskFile file = disk.open(DATABASE)) {
            file.allocate(LARGE_BYTES);
        }
        MapStore bad = new MapStore();
        try (WiredMember member =
                WiredMember.start(disk, new WiredPeers(new SystemClock()), opening(new KeptBackend(), bad), SETTINGS)) {
            bad.damage(Bucket.KEY, Integer.MAX_VALUE);
            member.ready.get(30, TimeUnit.SECONDS);
            member.putAndWait("later", "kept");
            Await.until("the finding", () -> !member.member.integrity().damage().isEmpty());
        }
        try (WiredMember member =
                WiredMember.start(disk, new WiredPeers(new SystemClock()), new KeptBackend(), SETTINGS)) {
            Await.until("the new checkpoint", () -> !disk.exists(atSnapshot(".checkpoint")));
            assertThat(member.get("k0")).isEqualTo(VALUE);
            assertThat(member.get("later")).isEqualTo("kept");
        }
        Path checkpoint = Flags.options(SETTINGS)
                .directory()
                .checkpoint(numbers(SNAP, ".checkpoint").get(0));
        assertThat(new BboltImages(disk).verifyDigest(checkpoint)).isTrue();
    }

    /** Makes etcd's database seem to end with many unused pages. */
    private static Disk withLargeDatabase(Disk actual) {
        return new ForwardingDisk(actual) {
            @Override
            public DiskFile openReadOnly(Path file) throws IOException {
                return new ForwardingFile(super.openReadOnly(file)) {
                    @Override
                    public long size() throws IOException {
                        return super.size() + (file.equals(DATABASE) ? LARGE_BYTES : 0);
                    }
                };
            }
        };
    }

    private Path atSnapshot(String suffix) {
        return SNAP.resolve(String.format("%016x%s", snapshotIndex, suffix));
    }

    /** Starts, and what was acknowledged is in the store or in the entries behind it. */
    private void assertHolds(KeptBackend backend) throws Exception {
        try (OpenedDirectory opened = open(backend)) {
            assertThat(opened.booted().snapshot().index()).isEqualTo(snapshotIndex);
            long held = ConsistentIndex.read(opened.booted().store());
            assertThat(held).isEqualTo(index(newest));
            try (BackendSnapshot found = opened.booted().store().pin();
                    BackendSnapshot expected = newest.open(SNAP).pin()) {
                assertThat(found.count(Bucket.KEY)).isEqualTo(expected.count(Bucket.KEY));
            }
            assertThat(opened.booted().entries().get(0).index()).isEqualTo(snapshotIndex + 1);
        }
    }

    private List<Long> numbers(Path directory, String suffix) throws IOException {
        return disk.list(directory).stream()
                .filter(name -> name.endsWith(suffix))
                .map(name -> number(name, suffix))
                .toList();
    }

    /** The index in a name, which is its last hexadecimal number. */
    private static long number(String name, String suffix) {
        int end = name.length() - suffix.length();
        return Long.parseUnsignedLong(name.substring(end - 16, end), 16);
    }

    private static long index(KeptBackend backend) throws IOException {
        return ConsistentIndex.read(backend.open(SNAP));
    }

    private static byte[] bytes(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    private void write(KeptBackend backend, Path file) throws IOException {
        write(backend.open(SNAP), file);
    }

    private void write(StateStore store, Path file) throws IOException {
        disk.delete(file);
        try (BackendSnapshot pinned = store.pin();
                DiskFile target = disk.create(file)) {
            new BboltImages(disk).prepare(pinned).writeTo(target.appender(), bytes -> {});
            target.sync();
        }
    }

    private OpenedDirectory open(ActiveBackend backend) throws IOException, BootException {
        return OpenedDirectory.open(disk, backend, SETTINGS);
    }
}
