package dev.quoin.operations.work;

import dev.quoin.api.server.Member;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Whether the member serves, and why it gave up. */
public final class Readiness {
    private static final int SECONDS_MAX = 30;
    private static final long BETWEEN_LOOKS_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** How far the member has to get after an operation restarts it. */
    enum Goal {
        /** It was not running, or is not restarted. */
        NONE,
        /** It had no quorum: it has to open its data, and may then wait for a leader. */
        STARTED,
        SERVING
    }

    private final Supplier<String> waitingFor;
    private final BooleanSupplier quorum;
    private @Nullable Object ready;
    private @Nullable String failure;

    /**
     * @param waitingFor tells what a starting member waits for, else the empty string
     * @param quorum tells whether the member reaches a quorum, and may block
     */
    public Readiness(Supplier<String> waitingFor, BooleanSupplier quorum) {
        this.waitingFor = waitingFor;
        this.quorum = quorum;
    }

    /** The member serves. */
    public synchronized void bind(Object service) {
        ready = service;
        failure = null;
    }

    /** The member serves no more. */
    public synchronized void unbind(Object service) {
        if (ready == service) {
            ready = null;
        }
    }

    /** The member gave up. */
    public synchronized void failed(String reason) {
        failure = reason;
    }

    /** Whether the member serves. */
    public synchronized boolean isReady() {
        return ready != null;
    }

    /** Why the member failed and has not served since; the empty string where it did not. */
    public synchronized String failure() {
        return failure == null ? "" : failure;
    }

    /** Forgets what went wrong before. */
    synchronized void expect() {
        failure = null;
    }

    boolean isStarting() {
        return !waitingFor.get().isEmpty();
    }

    /** What can be expected of the member if it is restarted now. One that lost its quorum still counts as ready. */
    Goal goal() {
        if (isReady()) {
            return quorum.getAsBoolean() ? Goal.SERVING : Goal.STARTED;
        }
        return isStarting() ? Goal.STARTED : Goal.NONE;
    }

    /**
     * Waits until the member reaches a goal: null, or why it does not.
     *
     * @param failed tells why the member failed, or the empty string
     */
    @Nullable
    String await(Goal goal, Supplier<String> failed) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS_MAX);
        while (goal != Goal.NONE && !isReady()) {
            String reason = failed.get();
            if (!reason.isEmpty()) {
                return reason;
            }
            String step = waitingFor.get();
            boolean late = System.nanoTime() - end > 0;
            if (goal == Goal.STARTED && (step.equals(Member.WAITING_FOR_LEADER) || (late && !step.isEmpty()))) {
                return null;
            }
            if (late) {
                return "the member did not become ready within " + SECONDS_MAX + " s"
                        + (step.isEmpty() ? "" : " (" + step + ")");
            }
            LockSupport.parkNanos(BETWEEN_LOOKS_NANOS);
        }
        return null;
    }
}
