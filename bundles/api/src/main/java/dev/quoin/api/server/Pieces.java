package dev.quoin.api.server;

import org.osgi.annotation.versioning.ProviderType;

/**
 * A response that the member produces piece by piece, each when it is asked for. Whoever receives it must close it.
 *
 * @param <T> a piece
 */
@ProviderType
public interface Pieces<T> extends AutoCloseable {
    /** Asks for the next piece. Not before the previous one has arrived, and not after a failure. Any thread. */
    void next(Reply<T> piece);

    /** Whether the last piece has arrived. */
    boolean finished();

    /** Releases what the member keeps for it. Any thread, at any time. */
    @Override
    void close();
}
