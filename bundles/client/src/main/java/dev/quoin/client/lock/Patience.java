package dev.quoin.client.lock;

import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** How long the caller of one request waits for a holder, and how long for the cluster's answers. Thread-safe. */
public final class Patience {
    /** A shorter wait counts as polling. */
    private static final long BRIEF_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long ANSWER_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long ALL_ANSWERS_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final long began = System.nanoTime();
    private final long limitNanos;
    private final long answerNanos;
    private final long connectNanos;
    private volatile long lastAnswer = began;
    private volatile boolean behindAnother;
    private volatile @Nullable Status failure;

    private Patience(long limitNanos, long answerNanos, long connectNanos) {
        this.connectNanos = connectNanos;
        this.limitNanos = Math.max(0, limitNanos);
        this.answerNanos = limitNanos <= 0 ? ALL_ANSWERS_NANOS : answerNanos;
    }

    public static Patience unlimited() {
        return atMost(Long.MAX_VALUE);
    }

    /** The limit covers the whole request. With zero or less, the caller waits only for the cluster's answers. */
    public static Patience atMost(long nanos) {
        return new Patience(nanos, 0, 0);
    }

    /**
     * Like {@link #atMost}, but a free lock is taken even after a brief limit, as long as each step is answered in a second. No step
     * is late during the time that is left for the client's first connection.
     */
    public static Patience forHolder(long nanos, long connectNanos) {
        return new Patience(nanos, nanos < BRIEF_NANOS ? ANSWER_NANOS : 0, connectNanos);
    }

    public boolean isBrief() {
        return limitNanos < BRIEF_NANOS;
    }

    /** Returns the time after which to ask again, or zero or less if the caller should give up. */
    public long remainingNanos() {
        long waited = System.nanoTime() - began;
        if (waited < limitNanos || behindAnother || answerNanos == 0) {
            return limitNanos - waited;
        }
        return Math.min(ALL_ANSWERS_NANOS, Math.max(connectNanos, lastAnswer - began + answerNanos)) - waited;
    }

    /** Why a caller that has given up cannot tell whether the lock is held; empty if it is held, or the time has simply run out. */
    public Optional<Status> unanswered() {
        Status last = failure;
        if (behindAnother || (last == null && limitNanos > 0)) {
            return Optional.empty();
        }
        return Optional.of(Status.UNAVAILABLE
                .withDescription("the cluster has not answered, so it is unknown whether the lock is held")
                .withCause(last == null ? null : last.asRuntimeException()));
    }

    void failed(Status reason) {
        failure = reason;
    }

    void answered() {
        failure = null;
        lastAnswer = System.nanoTime();
    }

    void foundAnother() {
        behindAnother = true;
    }
}
