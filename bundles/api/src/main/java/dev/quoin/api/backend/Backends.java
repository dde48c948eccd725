package dev.quoin.api.backend;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The service that lists the installed storage engines, and switches or defragments the store while the member serves
 * requests. It is registered while the {@code backend} bundle is active, even if no store is open.
 *
 * <p>Any thread except a network event loop may call it. The methods may block, but do not wait for the store to be
 * copied.
 */
@ProviderType
public interface Backends {

    /** Returns the available engines, ordered by name. */
    List<InstalledBackend> list();

    /**
     * Starts a switch to another engine. Requests are served throughout, and a crash leaves either the old store or the
     * new one intact. The choice persists across restarts, until another value of {@code storage-backend} is
     * configured.
     *
     * @param name the engine's name
     * @param progress a listener that the move's thread calls a few times a second and once at the end; it must not
     *     block
     * @throws MoveRefusedException if the move cannot start; the message is for the user
     */
    StoreMove switchTo(String name, Consumer<MoveProgress> progress) throws MoveRefusedException;

    /**
     * Starts to copy the store into a new directory of the same engine, which returns unused space to the file system.
     *
     * @param progress a listener that is called as described for {@link #switchTo}
     * @throws MoveRefusedException if the defragmentation cannot start
     */
    StoreMove defragment(Consumer<MoveProgress> progress) throws MoveRefusedException;

    /**
     * Returns the running move, or null if there is none. This includes a move that a Defragment request or a
     * configuration change has started.
     */
    @Nullable
    StoreMove current();

    /**
     * Returns the name of the engine that the member is waiting for and that no installed bundle provides, or the empty
     * string if no engine is missing.
     */
    String missingEngine();
}
