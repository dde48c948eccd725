package dev.quoin.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.MoveCanceledException;
import dev.quoin.api.backend.MoveProgress.Step;
import dev.quoin.api.backend.StateStore;
import dev.quoin.backend.migration.Migration;
import dev.quoin.env.LocalDisk;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An engine that hangs before it has the store holds up only the copier. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HangingEngineTest extends ThreeEngines {

    private final ActiveStore active = active(new LocalDisk(), "");
    private final CompletableFuture<Boolean> hanging = new CompletableFuture<>();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private long last;

    @AfterEach
    void release() {
        released.complete(true);
    }

    private void hangOnce() {
        if (hanging.complete(true)) {
            released.join();
        }
    }

    private void write(StateStore store, int batches) throws Exception {
        for (int i = 0; i < batches; i++) {
            Transactions.append(store, ++last);
            store.commit(Durability.SYNCED);
        }
    }

    @Test
    void aCanceledSwitchEndsAndItsCopierHarmsNoLaterOne() throws Exception {
        try (StateStore store = active.open(root)) {
            write(store, 1);
            other.trouble = this::hangOnce;
            Migration move = active.switchTo("other", null, progress -> {});
            hanging.join();
            write(store, 10);
            assertThat(move.cancel()).isTrue();
            assertThatThrownBy(move::await).isInstanceOf(MoveCanceledException.class);

            active.switchTo("other", null, progress -> {}).await();
            // The old store is deleted only once nobody has a snapshot of it.
            Transactions.awaitFiles(root, "active", "other-2", "other-3");
            released.complete(true);
            Transactions.awaitFiles(root, "active", "other-3");
            write(store, 1);
            assertThat(move.progress().step()).isEqualTo(Step.CANCELED);
            assertThat(Transactions.lastOf(store)).isEqualTo(last);
        }
    }

    @Test
    void theStoreGoesOnIfTheCopyHangsInTheChangeover() throws Exception {
        try (StateStore store = active.open(root)) {
            write(store, 1);
            other.beforeSize = this::hangOnce;
            Migration move = active.switchTo("other", null, progress -> {});
            hanging.join();
            write(store, 10);
            assertThat(store.engine()).isEqualTo("xodus");
            released.complete(true);
            move.await();
            assertThat(store.engine()).isEqualTo("other");
            assertThat(Transactions.lastOf(store)).isEqualTo(last);
        }
    }

    @Test
    void onlyTheCopierCallsTheNewEngine() throws Exception {
        try (StateStore store = active.open(root)) {
            Set<String> callers = ConcurrentHashMap.newKeySet();
            Runnable note = () -> {
                if (store.engine().equals("xodus")) {
                    callers.add(Thread.currentThread().getName());
                }
            };
            other.trouble = note::run;
            other.beforeSnapshot = note;
            other.beforeSize = note;
            other.beforeSync = note;
            Migration.Trial trial = Migration.Trial.of(Duration.ofMillis(100));
            Migration move = active.switchTo("other", null, trial, progress -> {});
            while (!move.await(1_000_000)) {
                write(store, 1);
            }
            assertThat(callers).containsExactly("backend-copier");
        }
    }

    @Test
    void aStoreTellsThatItsOwnEngineHangs() throws Exception {
        try (StateStore store = active.open(root)) {
            xodus.trouble = this::hangOnce;
            for (int i = 0; i < 20; i++) {
                Transactions.append(store, ++last);
            }
            await().until(() -> store.writingMillis() > 50);
            released.complete(true);
            await().until(() -> store.writingMillis() == 0);
        }
    }
}
