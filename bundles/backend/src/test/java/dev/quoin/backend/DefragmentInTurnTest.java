package dev.quoin.backend;

import static dev.quoin.backend.Transactions.append;
import static dev.quoin.backend.Transactions.awaitFiles;
import static dev.quoin.backend.Transactions.lastOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.MoveCanceledException;
import dev.quoin.api.backend.MoveProgress.Step;
import dev.quoin.api.backend.MoveRefusedException;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreMove;
import dev.quoin.env.LocalDisk;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client asks for a defragmentation while the store is moved, as one does that gave up and tries again. */
@Timeout(60)
class DefragmentInTurnTest extends ThreeEngines {

    private final CompletableFuture<Boolean> mayGoOn = new CompletableFuture<>();
    private StateStore store;
    private StoreMove underWay;

    @BeforeEach
    void beginAMoveThatStandsStill() throws BackendException {
        ActiveStore active = active(new LocalDisk(), "");
        store = active.open(root);
        append(store, 1);
        underWay = new BackendOperations(offer, active, () -> "").switchTo("other", progress -> {
            if (progress.step() == Step.CHECK) {
                mayGoOn.join();
            }
        });
    }

    @AfterEach
    void close() throws BackendException {
        mayGoOn.complete(true);
        store.close();
    }

    /** Returns once it waits, or has ended. */
    private Future<Boolean> defragment() {
        FutureTask<Boolean> asked = new FutureTask<>(() -> {
            store.defragment(Long.MAX_VALUE, pairs -> {});
            return true;
        });
        Thread client = new Thread(asked);
        client.start();
        await().until(() -> asked.isDone() || client.getState() == Thread.State.TIMED_WAITING);
        return asked;
    }

    @Test
    void eachHasItsTurnAfterTheMove() throws Exception {
        Future<Boolean> one = defragment();
        Future<Boolean> another = defragment();
        append(store, 2);

        mayGoOn.complete(true);

        assertThat(one.get()).isTrue();
        assertThat(another.get()).isTrue();
        awaitFiles(root, "active", "other-4");
        assertThat(lastOf(store)).isEqualTo(2);
    }

    @Test
    void isRefusedWhereItsClientGivesUpFirst() throws Exception {
        assertThatThrownBy(() -> store.defragment(TimeUnit.MILLISECONDS.toNanos(1), pairs -> {}))
                .isInstanceOf(MoveRefusedException.class)
                .hasMessageContaining("wait for it, or cancel it");

        mayGoOn.complete(true);

        assertThat(underWay.await().step()).isEqualTo(Step.DONE);
        awaitFiles(root, "active", "other-2");
    }

    /** Who cancels wants no copy now, and a member that stops cancels too. */
    @Test
    void endsWithAMoveThatIsCanceled() throws Exception {
        Future<Boolean> asked = defragment();

        underWay.cancel();
        mayGoOn.complete(true);

        assertThatThrownBy(asked::get).hasCauseInstanceOf(MoveCanceledException.class);
        awaitFiles(root, "active", "xodus-1");
    }
}
