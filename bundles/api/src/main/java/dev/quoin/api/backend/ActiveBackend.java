package dev.quoin.api.backend;

import java.nio.file.Path;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The chosen storage engine. Where a directory's marker names an engine, that one is used; else the configured one; else
 * xodus if it is on offer; else the only one there is.
 */
@ProviderType
public interface ActiveBackend {

    /**
     * Opens the member's store below {@code <data-dir>/member/snap}. Blocks while the store is opened; to be called on the
     * member's own thread. At most one store is open at a time, but for the next one.
     *
     * @throws EngineMissingException where the store's engine is not there; the store is as it was
     * @throws DamagedStoreException where the store is damaged; {@link #openNext(Path)} begins its replacement
     * @throws BackendException where the store is in use, or the operating system refuses; the store is as it was
     */
    StateStore open(Path snapDirectory) throws BackendException;

    /**
     * Ends the use of a store as its {@code close} does, but leaves it open for the next {@link #open(Path)} of that
     * directory in this framework. If that is not possible, it is closed. The caller must not use it afterwards.
     *
     * @param snapDirectory where it was opened
     */
    default void leaveOpen(StateStore ended, Path snapDirectory) throws BackendException {
        ended.close();
    }

    /**
     * Begins an empty store in a new directory beside the active one, which need not be open and may be damaged. Until
     * {@link #activate} a crash leaves the active one, and closing the new one removes it.
     */
    StateStore openNext(Path snapDirectory) throws BackendException;

    /**
     * The same for a store that is there already, on the engine whose files these are: if that is not the engine of now, it is
     * from {@link #activate} on.
     *
     * @param files on the same file system; they stay as they are, though one may grow
     * @throws EngineMissingException where no engine with files of that format is there
     * @throws BackendException where the files are damaged, as far as that shows without reading all of them
     */
    StateStore openNext(Path snapDirectory, CopiedFiles files) throws BackendException;

    /**
     * Durably makes a store from {@link #openNext} the active one, with all that was written to it so far: a crash
     * leaves either it or the previous store active. The previous store keeps answering reads until its owner closes
     * it, and is deleted then; if it is not open, it is deleted at once.
     */
    void activate(StateStore next) throws BackendException;

    /** Whether a store was already there before {@link #open(Path)}. */
    boolean exists(Path snapDirectory) throws BackendException;

    /** Removes the store and its marker, so that the next {@link #open(Path)} begins empty. */
    void discard(Path snapDirectory) throws BackendException;

    /** Whether the chosen engine keeps what it stores when the process ends. */
    boolean durable(Path snapDirectory) throws BackendException;
}
