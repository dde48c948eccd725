package dev.quoin.server.providers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.ActiveBackend;
import dev.quoin.api.env.Disk;
import dev.quoin.api.providers.CoreService;
import dev.quoin.api.providers.StorageProviders;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.api.wal.WriteAheadLogs;
import dev.quoin.env.LocalDisk;
import dev.quoin.env.SystemClock;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.providers.DeclaredProviders.Pending;
import dev.quoin.snapshot.BboltImages;
import dev.quoin.snapshot.DurableSnapshotFiles;
import dev.quoin.wal.SegmentedLogs;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProviderGuardTest implements ProviderGuard.Framework {
    private static final ThirdParty WAL = new ThirdParty(CoreService.WAL, "com.example.wal", "1.0.0");
    private static final ThirdParty DISK = new ThirdParty(CoreService.DISK, WAL.bundle(), WAL.version());
    private static final Holdings.State STATE = new Holdings.State(2, true, 7, 3);

    private final Disk disk = new LocalDisk();
    private final WriteAheadLogs logs = new SegmentedLogs(disk, new SystemClock(), Runnable::run, 4096);
    private final ProviderGuard guard = new ProviderGuard(this);
    private List<ThirdParty> present = List.of();
    private Set<String> changing = Set.of();
    private List<String> unstarted = List.of();
    private Set<ThirdParty> dropped = Set.of();
    private boolean installed = true;
    private List<Pending> pending = List.of();
    private boolean off;
    private Set<String> configured = Set.of();
    private DataDirectory directory;

    @Override
    public List<ThirdParty> thirdParties() {
        return present;
    }

    @Override
    public Set<String> changing() {
        return changing;
    }

    @Override
    public List<String> unstarted() {
        return unstarted;
    }

    @Override
    public boolean isInstalled(String bundle) {
        return installed;
    }

    @Override
    public boolean isDropped(ThirdParty provider) {
        return dropped.contains(provider);
    }

    @Override
    public List<Pending> pending() {
        return pending;
    }

    @Override
    public boolean isOff(String bundle) {
        return off;
    }

    @Override
    public boolean isConfigured(String pid) {
        return configured.contains(pid);
    }

    @BeforeEach
    void name(@TempDir Path root) {
        directory = DataDirectory.of(root, "");
    }

    @Test
    void aProviderIsAwaitedUntilItIsUninstalled() throws Exception {
        present = List.of(WAL);
        bootstrap();
        assertThat(guard.awaited(directory)).isEmpty();
        present = List.of();
        assertThat(guard.awaited(directory)).contains("com.example.wal (WAL)", "com.example.wal.required");
        guard.uninstalled(WAL.bundle());
        assertThat(guard.awaited(directory)).as("another version is installed").isNotEmpty();
        installed = false;
        guard.uninstalled(WAL.bundle());
        assertThat(guard.awaited(directory)).isEmpty();
        restart();
    }

    @Test
    void onlyAFirstStartWaitsForAProviderThatHasNeverRun() throws Exception {
        unstarted = List.of(WAL.bundle());
        assertThat(guard.awaited(directory)).contains(WAL.bundle());
        bootstrap();
        assertThat(guard.awaited(directory)).isEmpty();
    }

    @Test
    void aPendingProviderHoldsUpAFirstStartAndOnceItIsTurnedOnEveryStart() throws Exception {
        pending = List.of(new Pending(WAL.bundle(), CoreService.WAL, "Logs", false, "has failed"));
        assertThat(guard.awaited(directory)).contains("com.example.wal (WAL)", "Logs has failed");
        bootstrap();
        assertThat(guard.awaited(directory)).isEmpty();

        pending = List.of(new Pending(WAL.bundle(), CoreService.WAL, "Logs", true, "has failed"));
        assertThat(guard.awaited(directory)).contains("Logs has failed");
    }

    @Test
    void aProviderThatIsOffIsLeftToItsInspector() throws Exception {
        present = List.of(WAL);
        bootstrap();
        present = List.of();
        off = true;
        assertThat(guard.awaited(directory)).isEmpty();
    }

    @Test
    void aMemberWithEncryptionKeysDoesNotStartWithoutThatBundle() throws Exception {
        String encryption = "dev.quoin.encryption";
        bootstrap();
        configured = Set.of(encryption);
        present = List.of(DISK);
        assertThat(guard.awaited(directory)).contains("waiting for the bundle " + encryption, "quoin-encryption");

        changing = Set.of(encryption);
        assertThat(guard.awaited(directory)).isEmpty();
        assertThatThrownBy(this::restart).hasMessageContaining("would write clear text");

        changing = Set.of();
        present = List.of(new ThirdParty(CoreService.DISK, encryption, "2.0.0"));
        assertThat(guard.awaited(directory)).isEmpty();
        restart();
    }

    @Test
    void aToolWaitsOnlyForTheProvidersOfTheFiles() throws Exception {
        ProviderFiles files = new ProviderFiles(directory.snap());
        present = List.of(new ThirdParty(CoreService.RAFT, "com.example.raft", "1.0.0"), DISK);
        bootstrap();
        present = List.of(DISK);
        assertThat(guard.awaited(files, StorageProviders.SERVICES)).isEmpty();
        present = List.of();
        assertThat(guard.awaited(files, StorageProviders.SERVICES)).contains("com.example.wal (disk)");
    }

    @Test
    void aProviderOnTrialIsRequiredOnlyWhenItsChangeHasEnded() throws Exception {
        bootstrap();
        present = List.of(WAL);
        changing = Set.of(WAL.bundle());
        restart();
        assertThat(new ProviderFiles(directory.snap()).required()).isEmpty();
        changing = Set.of();
        guard.changeEnded();
        assertThat(new ProviderFiles(directory.snap()).required()).containsExactly(WAL.bundle());
    }

    @Test
    void aStartAfterAKillInATrialDoesNotWaitForWhatOnlyTheTrialHad() throws Exception {
        present = List.of(WAL);
        bootstrap();
        present = List.of(DISK, WAL);
        changing = Set.of(WAL.bundle());
        restart();
        changing = Set.of();
        present = List.of(WAL);
        assertThat(guard.awaited(directory)).isEmpty();
        present = List.of();
        assertThat(guard.awaited(directory)).contains(WAL.bundle());
    }

    @Test
    void aServiceIsAwaitedUnlessTheInstalledVersionHasDroppedIt() throws Exception {
        present = List.of(DISK, WAL);
        bootstrap();
        present = List.of();
        dropped = Set.of(DISK);
        assertThat(guard.awaited(directory)).contains("com.example.wal (WAL)");
        dropped = Set.of(DISK, WAL);
        assertThat(guard.awaited(directory)).isEmpty();
    }

    @Test
    void aProviderWhoseUninstallWasKilledInItsTrialIsStillAwaited() throws Exception {
        present = List.of(WAL);
        bootstrap();
        present = List.of();
        changing = Set.of(WAL.bundle());
        restart();
        changing = Set.of();
        assertThat(guard.awaited(directory)).contains("com.example.wal (WAL)");
    }

    @Test
    void onlyNewProvidersMustFindAllThatWasLeft() throws Exception {
        bootstrap();
        replaceLog(new HardState(2, 1, 1), entry(1, 1));
        present = List.of(WAL);
        assertThatThrownBy(this::restart).hasMessageContaining("the log ends at index 1, and had reached 2");
        replaceLog(new HardState(2, 1, 2), entry(1, 1), entry(2, 9));
        assertThatThrownBy(this::restart).hasMessageContaining("the entry at index 2 is not the one");
        replaceLog(new HardState(2, 0, 2), entry(1, 1), entry(2, 2));
        assertThatThrownBy(this::restart).hasMessageContaining("lacks the member's vote in term 2");
        present = List.of();
        restart();
    }

    @Test
    void theWayBackFromATrialIsNotJudgedByWhatTheTrialLeft() throws Exception {
        bootstrap();
        present = List.of(WAL);
        changing = Set.of(WAL.bundle());
        restart();
        replaceLog(new HardState(2, 1, 1), entry(1, 1));
        present = List.of();
        restart();
    }

    @Test
    void aSnapshotThatANewProviderCannotReadKeepsItsName() throws Exception {
        present = List.of(new ThirdParty(CoreService.SNAPSHOT_FILES, "com.example.snap", "1.0.0"));
        bootstrap();
        try (WriteAheadLog log = logs.open(directory.wal(), SnapshotMark.NONE)) {
            log.saveMark(new SnapshotMark(2, 2, null));
        }
        Path foreign = Files.writeString(directory.snap().resolve("%016x-%016x.snap".formatted(2, 2)), "encrypted");
        present = List.of();
        assertThatThrownBy(this::restart).hasMessageContaining("the snapshot at index 2 cannot be read");
        assertThat(foreign).hasContent("encrypted");
    }

    @Test
    void aDirectoryWithoutAReadableRecordHadQuoinsProviders() throws Exception {
        bootstrap();
        Files.writeString(directory.snap().resolve("providers"), "{\"version\":1");
        present = List.of(WAL);
        WriteAheadLogs empty = answering(WriteAheadLogs.class, false);
        assertThatThrownBy(() -> guard.begin(directory, empty).checkFiles(dependencies(empty)))
                .hasMessageContainingAll("written with the WAL of dev.quoin.wal", "there is no log");
        restart();
    }

    @Test
    void newProvidersOfKeysAndUsersMustFindTheirRevisions() throws Exception {
        bootstrap();
        present = List.of(new ThirdParty(CoreService.MVCC, "a", "1"), new ThirdParty(CoreService.AUTH, "b", "1"));
        ProviderRun run = guard.begin(directory, logs);
        assertThatThrownBy(() -> run.opened(new Holdings.State(2, true, 6, 3))).hasMessageContaining("revision 6");
        assertThatThrownBy(() -> run.opened(new Holdings.State(2, true, 7, 1))).hasMessageContaining("revision 1");
        assertThatThrownBy(() -> run.checkRepairAllowed("a bad record")).hasMessageContaining("a bad record");
        run.opened(new Holdings.State(0, false, 1, 1));
    }

    private void bootstrap() throws IOException, BootException {
        ProviderRun run = guard.begin(directory, logs);
        run.checkFiles(dependencies(logs));
        Files.createDirectories(directory.snap());
        try (WriteAheadLog log = run.logs().create(directory.wal(), new byte[1])) {
            run.opened(new Holdings.State(0, true, 1, 1));
            log.save(new HardState(2, 1, 2), List.of(entry(1, 1), entry(2, 2)));
        }
        run.closed(STATE);
    }

    private void restart() throws IOException, BootException {
        ProviderRun run = guard.begin(directory, logs);
        run.checkFiles(dependencies(logs));
        try (WriteAheadLog log = run.logs().open(directory.wal(), SnapshotMark.NONE)) {
            assertThat(log.takeContent().entries()).isNotEmpty();
            run.opened(STATE);
        }
    }

    private void replaceLog(HardState state, Entry... entries) throws IOException {
        disk.delete(directory.wal());
        try (WriteAheadLog log = logs.create(directory.wal(), new byte[1])) {
            log.save(state, List.of(entries));
        }
    }

    private static Entry entry(long index, int data) {
        return new Entry(EntryType.NORMAL, 2, index, new byte[] {(byte) data});
    }

    private MemberDependencies dependencies(WriteAheadLogs provider) {
        return new MemberDependencies(
                null,
                provider,
                new DurableSnapshotFiles(disk, new SystemClock()),
                new BboltImages(disk),
                answering(ActiveBackend.class, false),
                null,
                null,
                disk,
                null,
                null,
                null,
                null,
                null,
                null);
    }

    private static <T> T answering(Class<T> type, Object answer) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> answer));
    }
}
