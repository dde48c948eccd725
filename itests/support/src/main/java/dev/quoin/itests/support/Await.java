package dev.quoin.itests.support;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;

/** Waits for what other threads and processes do. */
public final class Await {
    /** Enough for three members to start on a busy machine. */
    public static final Duration LIMIT = Duration.ofSeconds(150);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private Await() {}

    /** A wait that is called {@code what} if it fails. It polls in the calling thread. */
    public static ConditionFactory that(String what) {
        return Awaitility.await(what)
                .atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL_INTERVAL)
                .pollInSameThread()
                .dontCatchUncaughtExceptions();
    }

    /** Polls until the condition holds. A failed gRPC call counts as false; any other exception ends the wait. */
    public static void until(String what, Callable<Boolean> condition) {
        until(LIMIT, () -> what, condition);
    }

    /** The same, with another limit and a description that is made only on failure. */
    public static void until(Duration limit, Supplier<String> what, Callable<Boolean> condition) {
        AtomicReference<String> lastFailure = new AtomicReference<>("");
        try {
            that("a condition").atMost(limit).until(() -> {
                try {
                    lastFailure.set("");
                    return condition.call();
                } catch (StatusRuntimeException e) {
                    lastFailure.set(": " + e.getStatus());
                    return false;
                }
            });
        } catch (ConditionTimeoutException e) {
            throw new AssertionError("not within " + limit.toSeconds() + " s: " + what.get() + lastFailure.get(), e);
        }
    }

    /** Repeats a gRPC call until it is answered: between two leaders it is refused. */
    public static <T> T answer(String what, Supplier<T> call) {
        List<T> answers = new ArrayList<>();
        until(what, () -> answers.add(call.get()));
        return answers.get(0);
    }

    /** Lets time pass: for the length of a fault, or to see that nothing happens. */
    public static void millis(long millis) throws IOException {
        try {
            TimeUnit.MILLISECONDS.sleep(millis);
        } catch (InterruptedException e) {
            throw new IOException("interrupted", e);
        }
    }
}
