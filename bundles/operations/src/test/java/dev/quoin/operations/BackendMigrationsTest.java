package dev.quoin.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Backends;
import dev.quoin.api.backend.InstalledBackend;
import dev.quoin.api.backend.MoveCanceledException;
import dev.quoin.api.backend.MoveProgress;
import dev.quoin.api.backend.StoreMove;
import dev.quoin.api.operations.Operation;
import dev.quoin.api.operations.OperationException;
import dev.quoin.api.operations.Step;
import dev.quoin.api.operations.Step.Outcome;
import dev.quoin.operations.work.Deadlines;
import dev.quoin.operations.work.OperationPolicy;
import dev.quoin.operations.work.OperationThread;
import dev.quoin.operations.work.PluginThreads;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class BackendMigrationsTest {
    private final EndlessMove move = new EndlessMove();
    private final MemberTracker tracker = new MemberTracker();
    private final BackendMigrations moves = new BackendMigrations(tracker, "backend.stopped"::equals);
    private final OperationThread thread =
            new OperationThread(System::nanoTime, new Deadlines(new PluginThreads(type -> "")));

    @AfterEach
    void close() {
        thread.close();
    }

    /** From one engine to another until it is cancelled. */
    private static final class EndlessMove implements StoreMove {
        private final CompletableFuture<MoveProgress.Step> end = new CompletableFuture<>();

        @Override
        public String from() {
            return "xodus";
        }

        @Override
        public String to() {
            return "mvstore";
        }

        @Override
        public MoveProgress progress() {
            return new MoveProgress(end.getNow(MoveProgress.Step.COPY), 1, 2, 3, 4, 5, 6);
        }

        @Override
        public boolean cancel() {
            return end.complete(MoveProgress.Step.CANCELED);
        }

        @Override
        public MoveProgress await() throws BackendException {
            throw new MoveCanceledException("ended as " + end.join());
        }
    }

    /** Offers the one move. */
    private final class OneMove implements Backends {
        @Override
        public List<InstalledBackend> list() {
            return List.of();
        }

        @Override
        public StoreMove switchTo(String name, Consumer<MoveProgress> progress) {
            return move;
        }

        @Override
        public StoreMove defragment(Consumer<MoveProgress> progress) {
            return move;
        }

        @Override
        public @Nullable StoreMove current() {
            return move.end.isDone() ? null : move;
        }

        @Override
        public String missingEngine() {
            return "";
        }
    }

    private static Step next(BlockingQueue<Step> heard) throws InterruptedException {
        Step step = heard.poll(30, TimeUnit.SECONDS);
        if (step == null) {
            throw new AssertionError("nothing is told");
        }
        return step;
    }

    private static Step end(BlockingQueue<Step> heard) throws InterruptedException {
        Step step = next(heard);
        while (!step.isLast()) {
            step = next(heard);
        }
        return step;
    }

    @Test
    void anEngineWhoseBundleIsStoppedIsNotSaidToBeAbsent() {
        tracker.bind(new OneMove());
        assertThatThrownBy(() -> moves.check("stopped")).isInstanceOfSatisfying(OperationException.class, refusal -> {
            assertThat(refusal.reason()).isEqualTo("the storage engine stopped is not running");
            assertThat(refusal.advice()).isEqualTo("quoin bundle start backend.stopped");
        });
        assertThatThrownBy(() -> moves.check("bolt")).isInstanceOfSatisfying(OperationException.class, refusal -> {
            assertThat(refusal.reason()).isEqualTo("no storage engine bolt is installed");
            assertThat(refusal.advice()).contains("quoin bundle install").doesNotContain("storage-bolt");
        });
    }

    @Test
    void whoCancelsBeforeTheMoveHasBegunIsHeard() throws Exception {
        tracker.bind(new OneMove());
        CompletableFuture<String> gate = new CompletableFuture<>();
        Operation operation = thread.beginCancellable("switch to mvstore", OperationPolicy.LOCAL, running -> {
            gate.join();
            return moves.switchTo(running, "mvstore");
        });
        BlockingQueue<Step> heard = new LinkedBlockingQueue<>();
        operation.listen(heard::add);
        assertThat(operation.cancel()).isTrue();
        gate.complete("");
        Step end = end(heard);
        assertThat(end.outcome()).isEqualTo(Outcome.CANCELLED);
        assertThat(end.text()).isEqualTo("ended as CANCELED; the store is unchanged");
    }

    @Test
    void aMoveThatWasNotBegunHereIsShownToItsEndAndCanBeCancelled() throws Exception {
        assertThat(moves.underWay()).as("without a backend").isEmpty();
        tracker.bind(new OneMove());
        Operation operation = moves.underWay().orElseThrow();
        BlockingQueue<Step> heard = new LinkedBlockingQueue<>();
        operation.listen(heard::add);
        Step first = next(heard);
        assertThat(first.operation()).isEqualTo("switch to mvstore");
        assertThat(first.text()).isEqualTo("copying");
        assertThat(first.amount()).isEqualTo(new Step.Amount(1, 2, 3, 4, 6));
        assertThat(operation.cancel()).isTrue();
        assertThat(end(heard).text()).isEqualTo("ended as CANCELED; the store is unchanged");
        assertThat(moves.underWay()).isEmpty();
    }
}
