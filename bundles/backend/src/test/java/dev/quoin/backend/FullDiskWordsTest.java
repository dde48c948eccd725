package dev.quoin.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.DamagedStoreException;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.NoSpaceException;
import dev.quoin.api.backend.StateStore;
import dev.quoin.backend.engine.GuardedFactory;
import dev.quoin.backend.migration.Migration;
import dev.quoin.env.LocalDisk;
import dev.quoin.env.fixture.ForwardingDisk;
import java.nio.file.Path;
import java.time.Duration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An engine that reports a full disk in its own words is not taken for faulty, and its store not for damaged. */
@Timeout(60)
class FullDiskWordsTest extends ThreeEngines {
    private static final long NEARLY_FULL = 1 << 20;

    private static final HeapEngine.Trouble OWN_WORDS = () -> {
        throw new BackendException("error 13");
    };

    private volatile long usable = Long.MAX_VALUE;

    private final ActiveStore active = active(
            new ForwardingDisk(new LocalDisk()) {
                @Override
                public long usableBytes(Path path) {
                    return usable;
                }
            },
            "");

    @Test
    void inItsExamination() throws Exception {
        offer.register(new GuardedFactory(other));
        other.trouble = OWN_WORDS;
        try (StateStore store = active.open(root)) {
            usable = NEARLY_FULL;
            assertBlamesTheDisk(active.switchTo("other", null, progress -> {})::await);
            assertThat(store.engine()).isEqualTo("xodus");
        }
    }

    @Test
    void inItsTrial() throws Exception {
        try (StateStore store = active.open(root)) {
            Migration.Trial trial = Migration.Trial.of(Duration.ofHours(1));
            Migration move = active.switchTo("other", null, trial, progress -> {});
            await().pollInterval(Duration.ofMillis(5)).until(() -> {
                write(store);
                return trial.calls().requests() > 0;
            });
            usable = 16 * NEARLY_FULL;
            other.trouble = OWN_WORDS;
            write(store);
            assertBlamesTheDisk(move::await);
        }
    }

    @Test
    void whileItServes() throws Exception {
        usable = NEARLY_FULL;
        assertThat(failureOfAWrite(OWN_WORDS)).isInstanceOf(NoSpaceException.class);
    }

    @Test
    void byAnUncheckedException() throws Exception {
        usable = NEARLY_FULL;
        assertThat(failureOfAWrite(() -> {
                    throw new IllegalStateException("error 13");
                }))
                .isInstanceOf(NoSpaceException.class);
    }

    @Test
    void whenItOpensTheStore() throws Exception {
        try (StateStore store = active.open(root)) {
            Transactions.append(store, 1);
            store.commit(Durability.SYNCED);
        }
        usable = NEARLY_FULL;
        xodus.beforeOpen = OWN_WORDS;
        assertBlamesTheDisk(() -> active.open(root));

        xodus.beforeOpen = () -> {};
        try (StateStore store = active.open(root)) {
            assertThat(Transactions.lastOf(store)).isEqualTo(1);
        }
    }

    @Test
    void aFailureOnADiskWithRoomRemainsTheEngines() throws Exception {
        assertThat(failureOfAWrite(OWN_WORDS)).isExactlyInstanceOf(BackendException.class);
    }

    @Test
    void damageThatTheEngineReportsRemainsDamage() throws Exception {
        usable = NEARLY_FULL;
        assertThat(failureOfAWrite(() -> {
                    throw new DamagedStoreException("page 7 is torn");
                }))
                .isInstanceOf(DamagedStoreException.class);
    }

    private BackendException failureOfAWrite(HeapEngine.Trouble trouble) throws Exception {
        try (StateStore store = active.open(root)) {
            store.commit(Durability.SYNCED);
            xodus.trouble = trouble;
            assertThatThrownBy(() -> write(store)).isInstanceOf(BackendException.class);
            return store.failure();
        }
    }

    private static void write(StateStore store) throws BackendException {
        Transactions.put(store, "v");
        store.commit(Durability.SYNCED);
    }

    private static void assertBlamesTheDisk(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOf(NoSpaceException.class)
                .hasMessageContainingAll("the disk is too full", "error 13", "free some space");
    }
}
