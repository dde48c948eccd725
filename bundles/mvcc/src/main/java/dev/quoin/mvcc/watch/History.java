package dev.quoin.mvcc.watch;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.BackendException;
import dev.quoin.rpc.mvccpb.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * What the watch hub reads from the store. Any thread. The hub may hold its lock while it asks, and the apply thread waits
 * for that lock when it publishes: no method may wait for the apply thread, except {@link #read}, which is called without it.
 */
public interface History {

    /** Main revision of the last ended transaction. */
    long revision();

    /** Revision of the last compaction, -1 before the first. A new watcher cannot start below it. */
    long compactRevision();

    /**
     * Revision of the last compaction that has begun to delete, or -1. It is raised before anything is deleted, so events that were
     * read are complete if it is still below their revision afterwards.
     */
    long reclaimedRevision();

    /** Returns whether the compaction at this revision may have deleted events of the revision itself, as it does with deletions at level 3.4. */
    boolean isIncomplete(long revision);

    /** Whether the whole store has failed permanently, which stops the member, or is about to be replaced. */
    boolean failed();

    /**
     * Adds the events of whole revisions in order until the batch is full or there are no more. A put carries the whole
     * key-value, a deletion the key and its revision.
     *
     * @param fromRevision first revision, inclusive
     * @param toRevision last revision, inclusive; not above {@link #revision()}
     * @return the last revision that was looked at: {@code toRevision} unless the batch was full before
     */
    long read(long fromRevision, long toRevision, EventBatch eventBatch) throws BackendException;

    /** The live key-value that a key had just before main revision {@code modRevision}, or null where unknown or none. */
    @Nullable
    KeyValue previous(ByteString key, long modRevision);
}
