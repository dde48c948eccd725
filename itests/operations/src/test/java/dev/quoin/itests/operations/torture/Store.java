package dev.quoin.itests.operations.torture;

import dev.quoin.history.Operation;
import dev.quoin.history.Response;
import dev.quoin.history.WatchLog;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** What clients do with one member, over any of the three protocols. One thread. Any unchecked exception is a violation. */
interface Store {
    /** Much longer than a restart takes. */
    int TTL_SECONDS = 120;

    /** Runs after each success of a call that goes on until it fails. */
    @FunctionalInterface
    interface Beat {
        void run() throws InterruptedException;
    }

    /** A linearizable operation. */
    Response execute(Operation operation) throws Retry, InterruptedException;

    /** The revision, or the v2 index, of a serializable read. */
    long localRevision() throws Retry, InterruptedException;

    /**
     * Delivers the events, and over gRPC the progress, from a revision on. Returns or throws when the watch has to be created again.
     *
     * @return the last revision that the member no longer has, if the watcher fell that far behind; else 0
     */
    long watch(long revision, Consumer<WatchLog.Event> events, LongConsumer progress)
            throws Retry, InterruptedException;

    /** Creates a lease, or a v2 key with a TTL; returns its id. */
    long grant() throws Retry, InterruptedException;

    /** Renews a lease again and again. Returns when it has expired. */
    void keepAlive(long lease, Beat renewed) throws Retry, InterruptedException;

    /** The seconds that a lease has left, -1 where it has expired; empty in v2. */
    default OptionalLong secondsLeft(long lease) throws Retry, InterruptedException {
        return OptionalLong.empty();
    }

    /** Returns with the lock held. {@link #unlock} follows in any case. */
    void lock() throws Retry, InterruptedException;

    /** Gives up the lock, or the attempt to get it. May be repeated. */
    void unlock() throws Retry, InterruptedException;
}
