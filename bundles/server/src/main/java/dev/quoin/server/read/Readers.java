package dev.quoin.server.read;

import dev.quoin.api.server.Reply;

/** The thread pool for large reads. */
@FunctionalInterface
public interface Readers {
    /** Runs work on the pool; fails the reply instead if the pool is full or closed. */
    void read(Reply<?> reply, Runnable work);
}
