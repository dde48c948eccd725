package dev.quoin.api.server;

import org.osgi.annotation.versioning.ProviderType;

/**
 * A response that the member produces piece by piece, each when it is asked for. The receiver must close it.
 *
 * @param <T> the type of each piece
 */
@ProviderType
public interface Pieces<T> extends AutoCloseable {
    /**
     * Requests the next piece. Any thread may call this method, but not before the previous piece has arrived, and not
     * after a failure.
     */
    void next(Reply<T> piece);

    /** Returns whether the last piece has arrived. */
    boolean finished();

    /**
     * Estimates the heap bytes that all pieces would occupy as one decoded message, or returns 0 if that is unknown.
     */
    default long decodedBytes() {
        return 0;
    }

    /** Returns whether this is the response to a write that has been applied, and so must not be answered as refused. */
    default boolean applied() {
        return false;
    }

    /** Releases the resources that the member holds for this response. Any thread may call it at any time. */
    @Override
    void close();
}
