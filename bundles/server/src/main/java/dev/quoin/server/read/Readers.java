package dev.quoin.server.read;

import dev.quoin.api.server.Reply;

/** The threads that may read much. */
@FunctionalInterface
public interface Readers {
    /** Runs work on one of them; where it cannot, fails the reply instead. */
    void read(Reply<?> reply, Runnable work);
}
