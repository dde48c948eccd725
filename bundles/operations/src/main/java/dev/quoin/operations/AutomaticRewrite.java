package dev.quoin.operations;

import dev.quoin.api.operations.Operation;
import dev.quoin.api.operations.OperationException;
import dev.quoin.api.operations.Step;
import dev.quoin.api.status.Problem;
import dev.quoin.api.status.StatusSource;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rewrites the data directory for as long as a provider demands it, so that a protection comes into force without a command. The member
 * serves meanwhile, so all members may do this at once. Thread-safe.
 */
final class AutomaticRewrite implements StatusSource {

    static final Duration LOOK_INTERVAL = Duration.ofSeconds(2);

    /** Each attempt may copy the store, so the pause doubles with each failure. */
    static final Duration FIRST_PAUSE = Duration.ofSeconds(5);

    static final Duration PAUSE_MAX = Duration.ofHours(1);

    private static final Logger LOG = LoggerFactory.getLogger(AutomaticRewrite.class);

    /** Begins a rewrite, or throws while another operation is in progress. */
    @FunctionalInterface
    interface Beginning {
        Operation begin() throws OperationException;
    }

    /** Asks the providers whether they demand a rewrite, and may block on disk I/O. */
    @FunctionalInterface
    interface Demand {
        boolean exists() throws IOException;
    }

    private final BooleanSupplier serving;
    private final Demand needed;
    private final Beginning beginning;
    private final LongSupplier nanos;
    private @Nullable Operation attempt;
    private Duration pause = Duration.ZERO;
    private long pausedAt;
    private volatile List<Problem> problems = List.of();
    private volatile List<Problem> unanswered = List.of();

    /** @param nanos a monotonic clock */
    AutomaticRewrite(BooleanSupplier serving, Demand needed, Beginning beginning, LongSupplier nanos) {
        this.serving = serving;
        this.needed = needed;
        this.beginning = beginning;
        this.nanos = nanos;
    }

    /** Begins an attempt if one is due. Is called every {@link #LOOK_INTERVAL}. */
    synchronized void look() {
        if (!serving.getAsBoolean() || (attempt != null && !attempt.step().isLast())) {
            return;
        }
        boolean demanded;
        try {
            demanded = needed.exists();
            unanswered = List.of();
        } catch (IOException e) {
            // A rewrite prevents a provider's rollback, so none begins without a demand.
            unanswered = List.of(Problem.Code.BACKGROUND_TASKS.with("some files may lack a provider's protection,"
                    + " because " + e.getMessage() + "; check that bundle and its configuration"));
            return;
        }
        if (!demanded) {
            attempt = null;
            pause = Duration.ZERO;
            problems = List.of();
        } else if (attempt != null) {
            pauseAfter(attempt.step());
            attempt = null;
        } else if (pause.isZero() || nanos.getAsLong() - pausedAt >= pause.toNanos()) {
            try {
                attempt = beginning.begin();
                LOG.info(
                        "rewriting the data directory, because a provider demands it; quoin follow shows the progress");
            } catch (OperationException e) {
                LOG.debug("the rewrite waits: {}", e.reason());
            }
        }
    }

    /** A rewrite that was canceled, or that has not helped, is not repeated soon. */
    private void pauseAfter(Step end) {
        Duration longer = pause.isZero() ? FIRST_PAUSE : pause.multipliedBy(2);
        pause = end.outcome() == Step.Outcome.FAILED && longer.compareTo(PAUSE_MAX) < 0 ? longer : PAUSE_MAX;
        pausedAt = nanos.getAsLong();
        // The cause of a failure could quote a secret, and other members read the status.
        problems = List.of(Problem.Code.BACKGROUND_TASKS.with("some files lack a provider's protection, and the"
                + " member's rewrite has not replaced them; run quoin rewrite, which names the cause"));
    }

    /** Serves {@code quoin rewrite}, which follows the member's own attempt if one is in progress. */
    synchronized Operation joinOrBegin() throws OperationException {
        return attempt != null && !attempt.step().isLast() ? attempt : beginning.begin();
    }

    @Override
    public List<Problem> problems() {
        return Stream.concat(problems.stream(), unanswered.stream()).toList();
    }
}
