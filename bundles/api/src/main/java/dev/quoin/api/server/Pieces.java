package dev.quoin.api.server;

import org.osgi.annotation.versioning.ProviderType;

/**
 * A response that the member produces piece by piece, each when it is asked for. The receiver must close it.
 *
 * @param <T> a piece
 */
@ProviderType
public interface Pieces<T> extends AutoCloseable {
    /** Asks for the next piece. Not before the previous one has arrived, and not after a failure. Any thread. */
    void next(Reply<T> piece);

    /** Whether the last piece has arrived. */
    boolean finished();

    /** About the heap that all pieces take as one decoded message; 0 where that is not known. */
    default long decodedBytes() {
        return 0;
    }

    /** Whether this is the response to a write that has been applied, and so must not be answered as refused. */
    default boolean applied() {
        return false;
    }

    /** Releases what the member keeps for it. Any thread, at any time. */
    @Override
    void close();
}
