package dev.quoin.api.operations;

import java.util.function.Consumer;
import org.osgi.annotation.versioning.ProviderType;

/** A handle to a running or finished operation, which {@link Operations} has started. It is thread-safe. */
@ProviderType
public interface Operation {

    /** Returns a description of the operation, such as {@code update dev.quoin.v3}. */
    String name();

    /** Returns the latest progress report, which has the outcome once the operation has ended. */
    Step step();

    /**
     * Passes the current step to a listener at once, and then each further step. The listener runs on the operation's
     * thread and must not block. If it throws, it is removed.
     */
    void listen(Consumer<Step> listener);

    /** Removes a listener that was added with {@link #listen}. */
    void forget(Consumer<Step> listener);

    /** Requests cancellation. Returns false if the operation has ended, or can no longer be canceled. */
    boolean cancel();
}
