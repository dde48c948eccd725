package dev.quoin.api.backend;

import org.osgi.annotation.versioning.ProviderType;

/** The store on its way to another directory, on another engine or the same. Any thread. */
@ProviderType
public interface StoreMove {

    /** Name of the engine that the store leaves. */
    String from();

    /** Name of the engine that the store goes to; the same one for a defragmentation. */
    String to();

    /** How far it has come. */
    MoveProgress progress();

    /**
     * Requests cancellation, whose outcome {@link #await} reports. The old store then stays active, and the new one is
     * deleted.
     *
     * @return false if it is too late: the new store is active, or about to be
     */
    boolean cancel();

    /**
     * Waits for the end.
     *
     * @return how it ended
     * @throws MoveCanceledException where it was canceled
     * @throws BackendException where it failed
     */
    MoveProgress await() throws BackendException;
}
