package dev.quoin.api.operations;

import java.util.function.Consumer;
import org.osgi.annotation.versioning.ProviderType;

/** Something under way, or ended. Any thread. */
@ProviderType
public interface Operation {

    /** What is done, such as {@code update dev.quoin.v3}. */
    String name();

    /** Where it is. */
    Step step();

    /**
     * Passes the current step to a listener at once, and then each further step. The listener runs on the operation's
     * thread and must not block. If it throws, it is removed.
     */
    void listen(Consumer<Step> listener);

    /** Tells a listener no more. */
    void forget(Consumer<Step> listener);

    /** Requests cancellation. Returns false if the operation has ended, or can no longer be canceled. */
    boolean cancel();
}
