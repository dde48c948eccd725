package dev.quoin.client.reconcile;

import dev.quoin.client.connection.Notifier;
import dev.quoin.client.connection.RetryPolicy;
import dev.quoin.client.connection.Transport;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Tells the application of the failures that a recipe retries, without repeating itself. Thread-safe. */
public final class Failures {
    private final Consumer<Status> listener;
    private final AtomicReference<Status> last = new AtomicReference<>(Status.OK);

    /**
     * Creates the reporter of one recipe.
     *
     * @param subject names the recipe in the log, which gets the failures if there is no listener
     */
    public Failures(Transport transport, String subject, @Nullable Consumer<Status> listener) {
        this.listener =
                new Notifier<>(transport::runBlocking, listener == null ? failure -> log(subject, failure) : listener);
    }

    private static void log(String subject, Status failure) {
        System.getLogger("dev.quoin.client")
                .log(
                        System.Logger.Level.WARNING,
                        subject + " continues after a failure: " + failure.getCode() + ": " + failure.getDescription(),
                        RetryPolicy.blamesEndpoint(failure) ? null : failure.getCause());
    }

    public static Status thrownBy(String callback, Throwable thrown) {
        return Status.UNKNOWN
                .withDescription(callback + " has thrown " + thrown.getClass().getName())
                .withCause(thrown);
    }

    /** Reports a failure, unless it has the code of the last one and the recipe has not recovered since. */
    public void report(Status failure) {
        if (last.getAndSet(failure).getCode() != failure.getCode()) {
            listener.accept(failure);
        }
    }

    /** Reports something that is over when it has happened, such as a callback's exception. */
    public void reportEach(Status failure) {
        listener.accept(failure);
    }

    public void recovered() {
        last.set(Status.OK);
    }

    /** Returns the failure from which the recipe has not recovered, or {@code OK}. */
    public Status last() {
        return last.get();
    }
}
