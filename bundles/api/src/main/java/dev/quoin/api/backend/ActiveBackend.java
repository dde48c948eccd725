package dev.quoin.api.backend;

import java.nio.file.Path;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The service through which a member opens and replaces its store. The methods may block on disk I/O.
 *
 * <p>The <em>marker</em> is a file in the data directory that names the active store and its engine. If there is no
 * marker, the configured engine is used. If none is configured, xodus is used if it is installed, and otherwise the
 * only installed engine.
 */
@ProviderType
public interface ActiveBackend {

    /**
     * Opens the member's store below {@code <data-dir>/member/snap}, and creates it if there is none. The member calls
     * this on its own thread, and closes the result. Only one store can be open at a time, apart from a replacement
     * that {@link #openNext(Path)} has opened.
     *
     * @throws EngineMissingException if the store's engine is not available; the store is unchanged
     * @throws DamagedStoreException if the store is damaged; {@link #openNext(Path)} creates a replacement
     * @throws BackendException if the store is in use, or the operating system reports an error; the store is unchanged
     */
    StateStore open(Path snapDirectory) throws BackendException;

    /**
     * Releases a store but keeps its files open, so that the next {@link #open(Path)} of the same directory in this
     * OSGi framework can reuse it. If that is not possible, the store is closed. The caller must not use the store
     * afterwards.
     *
     * @param snapDirectory the directory that the store was opened with
     */
    void leaveOpen(StateStore ended, Path snapDirectory) throws BackendException;

    /**
     * Creates an empty store in a new directory, as a replacement for the active store. The active store need not be
     * open, and may be damaged. Until {@link #activate} is called, it stays active even after a crash, and closing the
     * replacement deletes the replacement. The caller closes the result.
     *
     * @throws BackendException if another replacement is open, or the store cannot be created
     */
    StateStore openNext(Path snapDirectory) throws BackendException;

    /**
     * Opens a replacement store like {@link #openNext(Path)}, but from a copy of another store's files. The format of
     * the files selects the engine, which becomes the member's engine when {@link #activate} is called.
     *
     * @param files the copied files, which must be on the same file system; their bytes are not changed, but the engine
     *     may append to one of them
     * @throws EngineMissingException if no available engine reads files of that format
     * @throws BackendException if damage is found while opening the files, which are not read in full
     */
    StateStore openNext(Path snapDirectory, CopiedFiles files) throws BackendException;

    /**
     * Durably makes a store from {@link #openNext} the active one, with all that was written to it so far: a crash
     * leaves either it or the previous store active. The previous store keeps answering reads until its owner closes
     * it, and is deleted then; if it is not open, it is deleted at once.
     */
    void activate(StateStore next) throws BackendException;

    /** Returns whether the directory holds a store. Call this before {@link #open(Path)}, which creates one. */
    boolean exists(Path snapDirectory) throws BackendException;

    /**
     * Deletes the store and its marker, so that the next {@link #open(Path)} creates an empty store.
     *
     * @throws BackendException if the store is open, or cannot be deleted
     */
    void discard(Path snapDirectory) throws BackendException;

    /** Returns whether the engine selected for this directory keeps its data after the process exits. */
    boolean durable(Path snapDirectory) throws BackendException;
}
