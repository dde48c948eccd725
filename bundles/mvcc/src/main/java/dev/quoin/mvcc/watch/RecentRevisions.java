package dev.quoin.mvcc.watch;

import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.shares.MemoryShare;
import dev.quoin.rpc.mvccpb.Event;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The last published revisions, within bounds, so that a watcher that is a little behind need not be served from the
 * history, and can take its last step under the hub's lock.
 *
 * <p>Invariant: the revisions are consecutive up to the last published one.
 */
final class RecentRevisions {

    /** Most revisions that are held. */
    static final Threshold REVISIONS_MAX = Threshold.count("recent-revisions", 1024);

    /** Most heap that the events take. */
    static final Threshold BYTES_MAX = Threshold.bytes("recent-bytes", (int) MemoryShare.RECENT_EVENTS.bytes());

    /** While no watcher is behind, the events take only this part of {@link #BYTES_MAX}. */
    private static final int SHARE_WITHOUT_READERS = 8;

    private record Revision(long revision, List<Event> events, long bytes) {}

    private final ArrayDeque<Revision> revisions = new ArrayDeque<>();
    private long bytes;

    void add(long revision, List<Event> events, boolean anyWatcherBehind) {
        if (!revisions.isEmpty() && revisions.getLast().revision() + 1 != revision) {
            clear();
        }
        long size = EventBatch.heapBytes(events.size(), 0);
        for (Event event : events) {
            size += event.getKv().getKey().size() + event.getKv().getValue().size();
        }
        revisions.addLast(new Revision(revision, events, size));
        bytes += size;
        long bytesMax = anyWatcherBehind ? BYTES_MAX.get() : BYTES_MAX.get() / SHARE_WITHOUT_READERS;
        while (revisions.size() > REVISIONS_MAX.get() || bytes > bytesMax) {
            bytes -= revisions.removeFirst().bytes();
        }
    }

    void clear() {
        revisions.clear();
        bytes = 0;
    }

    /** Returns whole revisions up to {@code toRevision} or until the batch is full, or null if the first is too old. */
    @Nullable
    EventRun from(long fromRevision, long toRevision, EventBatch eventBatch, History history) {
        if (revisions.isEmpty() || revisions.getFirst().revision() > fromRevision) {
            return null;
        }
        long upTo = fromRevision - 1;
        Iterator<Revision> newestFirst = revisions.descendingIterator();
        ArrayDeque<Revision> wanted = new ArrayDeque<>();
        while (newestFirst.hasNext()) {
            Revision revision = newestFirst.next();
            if (revision.revision() < fromRevision) {
                break;
            }
            wanted.addFirst(revision);
        }
        for (Revision revision : wanted) {
            revision.events().forEach(eventBatch::add);
            upTo = revision.revision();
            if (eventBatch.full() || upTo == toRevision) {
                break;
            }
        }
        return new EventRun(history, fromRevision, eventBatch.upTo(upTo), eventBatch.events());
    }
}
