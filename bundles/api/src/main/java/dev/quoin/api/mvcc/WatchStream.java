package dev.quoin.api.mvcc;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * A set of watchers with one listener. Methods may be called from any thread, but for one stream from one at a time.
 */
@ConsumerType
public interface WatchStream extends AutoCloseable {

    /**
     * Creates a watcher. Its events are offered to the listener in revision order, beginning with the start revision.
     * If that revision has been compacted, {@link WatchListener#compacted} is called instead.
     *
     * @return the requested ID or, if that was 0, the next unused ID of this stream
     * @throws DuplicateWatchIdException if the id asked for is in use
     * @throws EmptyWatchRangeException if the end of the range is not greater than its start
     */
    long create(WatchSpec spec) throws DuplicateWatchIdException, EmptyWatchRangeException;

    /** Cancels a watcher, and returns false if this stream has no watcher with that ID. */
    boolean cancel(long watchId);

    /**
     * Requests a progress notification, which is an empty batch at the current revision. The request is ignored if the
     * watcher has not yet received all its events.
     *
     * @param watchId the watcher's ID, or -1 for one notification for the whole stream, which is sent once all its
     *     watchers have caught up
     */
    void requestProgress(long watchId);

    /** Resumes delivery after the listener has refused a batch. Call this when the listener has room again. */
    void resume();

    /** Cancels all watchers of this stream. */
    @Override
    void close();
}
