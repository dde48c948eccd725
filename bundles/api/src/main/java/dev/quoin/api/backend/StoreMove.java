package dev.quoin.api.backend;

import org.osgi.annotation.versioning.ProviderType;

/**
 * A migration of the store to a new directory while the member serves requests. It is either a switch to another engine
 * or a defragmentation. Any thread may call its methods.
 */
@ProviderType
public interface StoreMove {

    /** Returns the name of the source engine. */
    String from();

    /** Returns the name of the target engine. For a defragmentation, this is the source engine. */
    String to();

    /** Returns the current progress. */
    MoveProgress progress();

    /**
     * Requests cancellation, whose outcome {@link #await} reports. The old store then stays active, and the new one is
     * deleted. The move ends within a few seconds, even if the target engine hangs.
     *
     * @return false if it is too late: the new store is active, or about to be
     */
    boolean cancel();

    /**
     * Blocks until the move has ended. An interrupt does not end the wait.
     *
     * @return the final progress of the successful move
     * @throws MoveCanceledException if it was canceled
     * @throws BackendException if it failed
     */
    MoveProgress await() throws BackendException;
}
