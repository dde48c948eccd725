package dev.quoin.api.backend;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The storage engines that are installed, and the way from one to another while the member serves. A service that is there
 * as long as the bundle {@code backend} runs, whether or not a store is open. Any thread that is not an event loop; no
 * method waits for a copy.
 */
@ProviderType
public interface Backends {

    /** The engines on offer, by name. */
    List<InstalledBackend> list();

    /**
     * Starts a switch to another engine. Requests are served throughout, and a crash leaves either the old store or the
     * new one intact. The choice persists across restarts, until another value of {@code storage-backend} is
     * configured.
     *
     * @param name the engine's name
     * @param progress called on the move's own thread, a few times a second and once at the end; must not block
     * @throws MoveRefusedException if the move cannot start; the message is for the user
     */
    StoreMove switchTo(String name, Consumer<MoveProgress> progress) throws MoveRefusedException;

    /**
     * Begins to rewrite the store into a new directory of the same engine, so that free space goes back to the disk.
     *
     * @param progress as in {@link #switchTo}
     * @throws MoveRefusedException where it cannot begin
     */
    StoreMove defragment(Consumer<MoveProgress> progress) throws MoveRefusedException;

    /** The move in progress, also one started by a Defragment request or a configuration change; else null. */
    @Nullable
    StoreMove current();

    /** The engine that the member waits for although no installed bundle holds it; else the empty string. */
    default String missingEngine() {
        return "";
    }
}
