package dev.quoin.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.MoveProgress;
import dev.quoin.api.backend.NoSpaceException;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.backend.directory.SpilledRecords;
import dev.quoin.backend.engine.EngineFaultException;
import dev.quoin.backend.engine.Examination;
import dev.quoin.backend.engine.GuardedFactory;
import dev.quoin.backend.migration.Migration;
import dev.quoin.env.LocalDisk;
import dev.quoin.env.fixture.ForwardingDisk;
import dev.quoin.os.SystemErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An engine that answers wrongly does not get the store. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WrongEngineTest extends ThreeEngines {

    private volatile long usable = Long.MAX_VALUE;
    private volatile String fault = "";

    private final ActiveStore active = active(
            new ForwardingDisk(new LocalDisk()) {
                @Override
                public long usableBytes(Path path) {
                    return usable;
                }
            },
            "");

    /** Another version of the engine {@link #other}. */
    private final BackendFactory wrong = new BackendFactory() {
        @Override
        public String name() {
            return "other";
        }

        @Override
        public boolean durable() {
            return true;
        }

        @Override
        public String fileFormat() {
            return fault.isEmpty() ? other.fileFormat() : null;
        }

        @Override
        public Backend open(Path directory) throws BackendException {
            return WrongAnswers.open(other, directory, () -> fault);
        }
    };

    @ParameterizedTest
    @CsvSource({
        "loses, get misses a record",
        "keeps, get returns a deleted record",
        "reorders, a wrong order",
        "truncates, get returns a wrong value",
        "reuses, scan changes an array that it has returned",
        "races, in a snapshot from before a batch",
        "forgets, after it was reopened: get misses a record"
    })
    void theExaminationRefusesIt(String answer, String finding) throws Exception {
        fault = answer;
        offer.register(new GuardedFactory(wrong));
        try (StateStore store = filled()) {
            assertRefused(store, active.switchTo("other", null, progress -> {}), 2, "failed its examination", finding);
        }
    }

    /** An engine that reads its log and then truncates it answers correctly until it is opened once more. */
    @Test
    void theExaminationRefusesAnEngineThatDestroysItsFilesWhenItReopensThem() throws Exception {
        fault = "no files";
        AtomicInteger closings = new AtomicInteger();
        other.afterClose = () -> {
            if (closings.incrementAndGet() == 2) {
                other.stored(Objects.requireNonNull(other.lastOpened))
                        .of(Bucket.KEY)
                        .pollFirstEntry();
            }
        };
        offer.register(new GuardedFactory(wrong));
        try (StateStore store = filled()) {
            assertRefused(store, active.switchTo("other", null, progress -> {}), 2, "reopened: get misses a record");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"loses", "reorders", "truncates", "forgets"})
    void aCopyThatDiffersIsRefused(String answer) throws Exception {
        fault = answer;
        offer.add(wrong);
        try (StateStore store = filled()) {
            assertRefused(store, active.switchTo("other", null, progress -> {}), 2, "the copy differs");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"loses", "keeps", "truncates"})
    void theWritesAfterTheComparisonAreReadBack(String answer) throws Exception {
        offer.add(wrong);
        try (StateStore store = filled()) {
            Migration move = active.switchTo("other", null, progress -> {
                if (progress.step() == MoveProgress.Step.CATCH_UP && fault.isEmpty()) {
                    fault = answer;
                    writeThird(store);
                }
            });
            assertRefused(store, move, 3, "the copy differs");
        }
    }

    @Test
    void aWriteOfTheTrialMustSurviveAReopening() throws Exception {
        try (StateStore store = filled()) {
            other.afterClose = () ->
                    other.stored(root.resolve("backend/other-2")).of(Bucket.KEY).remove(Transactions.revision(3));
            Migration move = active.switchTo(
                    "other", null, Migration.Trial.of(Duration.ofMillis(1)), once(() -> writeThird(store)));
            assertRefused(store, move, 3, "the copy differs", "has 1 records instead of 2");
        }
    }

    @Test
    void aCopyIsReopenedWithTheRecordsOfAnUnfinishedTransaction() throws Exception {
        try (StateStore store = filled()) {
            StoreTxn txn = store.begin();
            txn.put(Bucket.LOCAL, SpilledRecords.marker(), Transactions.revision(2));
            txn.end();
            active.switchTo("other", null, progress -> {}).await();
            assertThat(Transactions.lastOf(store)).isEqualTo(2);
        }
    }

    @Test
    void aNewVersionOfTheEngineInUseIsExaminedOnceBeforeItOpensTheStore() throws Exception {
        leaveStoreToNewVersion();
        fault = "keeps";
        assertThatThrownBy(() -> active.open(root))
                .isInstanceOf(EngineFaultException.class)
                .hasMessageContaining("failed its examination");
        fault = "";
        active.open(root).close();
        int batches = other.batches.get();
        try (StateStore store = active.open(root)) {
            assertThat(other.batches).hasValue(batches);
            assertThat(Transactions.lastOf(store)).isEqualTo(2);
            assertThat(Transactions.files(root)).containsExactly("active", "other-2");
        }
    }

    /** An engine that preallocates its files may need more space than the member expects. */
    @ParameterizedTest
    @CsvSource({"1, true, 0", "40, true, 1", "40, false, 1"})
    void aMemberStartsOnADiskThatIsTooFullForTheExamination(long freeMebibytes, boolean classified, int writes)
            throws Exception {
        leaveStoreToNewVersion();
        usable = freeMebibytes << 20;
        AtomicInteger attempts = new AtomicInteger();
        other.trouble = () -> {
            attempts.incrementAndGet();
            throw classified
                    ? new NoSpaceException("full", new IOException())
                    : new BackendException("cannot write", SystemErrors.diskFull());
        };
        try (StateStore store = active.open(root)) {
            assertThat(attempts).hasValue(writes);
            assertThat(Transactions.lastOf(store)).isEqualTo(2);
        }
    }

    /** The engine here finds the records of an earlier examination under the same path, as one on a database server does. */
    @Test
    void anEngineThatKeepsItsRecordsElsewherePassesEveryTimeAndIsLeftWithNone() throws Exception {
        Set<Path> used = new HashSet<>();
        other.afterClose =
                () -> used.add(Objects.requireNonNull(other.lastOpened).getFileName());
        fault = "no files";
        for (int i = 1; i <= 2; i++) {
            Examination.run(new GuardedFactory(wrong), new LocalDisk(), root);
            assertThat(used).hasSize(i);
            for (Bucket bucket : Bucket.values()) {
                assertThat(other.stored(Objects.requireNonNull(other.lastOpened))
                                .count(bucket))
                        .isZero();
            }
        }
    }

    @Test
    void aRefusalBlamesTheMachineOnlyForItsOwnErrors() {
        other.trouble = () -> {
            throw new BackendException("cannot write", new IOException("Too many open files"));
        };
        assertThatThrownBy(() -> Examination.run(new GuardedFactory(other), new LocalDisk(), root))
                .hasMessageContaining("on this machine: cannot write: Too many open files")
                .hasMessageNotContaining("another engine");
        other.trouble = () -> {
            throw new ExceptionInInitializerError(new IllegalStateException("no such library"));
        };
        assertThatThrownBy(() -> Examination.run(new GuardedFactory(other), new LocalDisk(), root))
                .hasMessageContainingAll("failed its examination", "no such library", "another engine");
    }

    private void leaveStoreToNewVersion() throws BackendException {
        StateStore store = filled();
        try (store) {
            active.switchTo("other", null, progress -> {}).await();
        }
        offer.register(new GuardedFactory(wrong));
    }

    private StateStore filled() throws BackendException {
        StateStore store = active.open(root);
        Transactions.append(store, 1);
        Transactions.append(store, 2);
        return store;
    }

    /** Runs the task at the first report, when the state to copy has been pinned. */
    private static Consumer<MoveProgress> once(Runnable task) {
        AtomicBoolean done = new AtomicBoolean();
        return progress -> {
            if (!done.getAndSet(true)) {
                task.run();
            }
        };
    }

    private static void writeThird(StateStore store) {
        try {
            Transactions.append(store, 3);
            store.commit(Durability.BUFFERED);
        } catch (BackendException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void assertRefused(StateStore store, Migration move, long last, String... reasons) throws IOException {
        assertThatThrownBy(move::await).hasMessageContainingAll(reasons);
        assertThat(Transactions.lastOf(store)).isEqualTo(last);
        assertThat(Transactions.files(root)).containsExactly("active", "xodus-1");
        assertThat(other.open).hasValue(0);
    }
}
