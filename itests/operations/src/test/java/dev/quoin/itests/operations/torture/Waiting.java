package dev.quoin.itests.operations.torture;

import dev.quoin.itests.support.Await;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.core.ConditionFactory;

/** How the test waits: long enough for three JVMs to start on an overloaded machine, and without adding much load. */
final class Waiting {

    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(50);

    @FunctionalInterface
    interface Request<T> {
        T send() throws Retry, InterruptedException;
    }

    private Waiting() {}

    static ConditionFactory await(String what) {
        return Await.that(what).pollInterval(BETWEEN_LOOKS);
    }

    /** Repeats a request until it is answered. */
    static <T> T persist(String what, Request<T> request) {
        AtomicReference<T> answer = new AtomicReference<>();
        await(what).ignoreException(Retry.class).until(() -> {
            answer.set(request.send());
            return true;
        });
        return Objects.requireNonNull(answer.get());
    }
}
