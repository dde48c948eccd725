package dev.quoin.operations.work;

import dev.quoin.api.providers.DeployedProviders;
import dev.quoin.api.server.Member;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Tracks whether the member serves and why it failed, and waits for it after a restart. */
public final class Readiness {
    private static final int SECONDS_MAX = 30;
    private static final long BETWEEN_LOOKS_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** The state that the member must reach after an operation restarts it. */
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
    private boolean served;

    /**
     * @param waitingFor supplies what a starting member waits for, else the empty string
     * @param quorum tests whether the member reaches a quorum, and may block
     */
    public Readiness(Supplier<String> waitingFor, BooleanSupplier quorum) {
        this.waitingFor = waitingFor;
        this.quorum = quorum;
    }

    /** Called when the member's {@code Ready} service is registered. */
    public synchronized void bind(Object service) {
        ready = service;
        served = true;
        failure = null;
    }

    /** Called when that service is unregistered. */
    public synchronized void unbind(Object service) {
        if (ready == service) {
            ready = null;
        }
    }

    /** Records the member's fatal error. */
    public synchronized void failed(String reason) {
        failure = reason;
    }

    public synchronized boolean isReady() {
        return ready != null;
    }

    synchronized boolean hasServed() {
        return served;
    }

    /** The member's fatal error; empty if there was none, or the member has served since. */
    public synchronized String failure() {
        return failure == null ? "" : failure;
    }

    /** Clears the recorded error, before the member is started again. */
    synchronized void expect() {
        failure = null;
    }

    boolean isStarting() {
        return !waitingFor.get().isEmpty();
    }

    /** The goal for a restart now. A member stays ready after losing its quorum, so the quorum is tested separately. */
    Goal goal() {
        if (isReady()) {
            return quorum.getAsBoolean() ? Goal.SERVING : Goal.STARTED;
        }
        return isStarting() ? Goal.STARTED : Goal.NONE;
    }

    /**
     * Waits until the member reaches a goal. Returns null if it does, else the reason.
     *
     * @param failed supplies the member's fatal error, or the empty string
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
            // A new member that waits for its deployed providers goes on only after the operation that installs them.
            boolean waits = step.equals(Member.WAITING_FOR_LEADER) || step.startsWith(DeployedProviders.WAITING);
            if (goal == Goal.STARTED && (waits || (late && !step.isEmpty()))) {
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
