package dev.quoin.operations;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.MoveProgress;
import dev.quoin.api.backend.StoreMove;
import dev.quoin.api.operations.Operation;
import dev.quoin.api.operations.Step;
import dev.quoin.api.operations.Step.Outcome;
import dev.quoin.common.errors.SafeCaller;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A store migration that a configuration change or etcd's Defragment request started. It has no progress callback, so a
 * thread for each listener polls it until it ends or the listener is removed.
 */
final class ObservedMigration implements Operation {
    private static final Logger LOG = LoggerFactory.getLogger(ObservedMigration.class);
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final StoreMove move;
    private final Set<Consumer<Step>> listeners = ConcurrentHashMap.newKeySet();

    ObservedMigration(StoreMove move) {
        this.move = move;
    }

    @Override
    public String name() {
        return MigrationMessages.isRewriting(move) ? "defragment" : "switch to " + move.to();
    }

    @Override
    public Step step() {
        MoveProgress progress = move.progress();
        return switch (progress.step()) {
            case DONE -> step(progress, ending(), Outcome.DONE, "");
            case CANCELED -> step(progress, ending(), Outcome.CANCELLED, "");
            case FAILED -> step(progress, ending(), Outcome.FAILED, MigrationMessages.AFTER_FAILURE);
            default -> step(progress, MigrationMessages.doing(progress.step()), Outcome.UNDER_WAY, "");
        };
    }

    private Step step(MoveProgress progress, String text, Outcome outcome, String advice) {
        return new Step(name(), text, outcome, advice, MigrationMessages.amount(progress), progress.millis());
    }

    /** The final message. Called after the last step, so {@code await} returns promptly. */
    private String ending() {
        try {
            move.await();
            return MigrationMessages.done(move);
        } catch (BackendException e) {
            return MigrationMessages.givenUp(e);
        }
    }

    @Override
    public void listen(Consumer<Step> listener) {
        listeners.add(listener);
        Thread thread = new Thread(
                () -> SafeCaller.run(() -> tell(listener), e -> LOG.debug("a progress listener failed", e)),
                "quoin-follower");
        thread.setDaemon(true);
        thread.start();
    }

    private void tell(Consumer<Step> listener) {
        boolean last = false;
        while (!last && listeners.contains(listener)) {
            Step step = step();
            listener.accept(step);
            last = step.isLast();
            if (!last) {
                LockSupport.parkNanos(LOOK_NANOS);
            }
        }
    }

    @Override
    public void forget(Consumer<Step> listener) {
        listeners.remove(listener);
    }

    @Override
    public boolean cancel() {
        return move.cancel();
    }
}
