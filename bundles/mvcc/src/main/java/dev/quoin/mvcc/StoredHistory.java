package dev.quoin.mvcc;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.shares.MemoryShare;
import dev.quoin.mvcc.index.KeyIndex;
import dev.quoin.mvcc.index.KeyRevision;
import dev.quoin.mvcc.values.ValueRing;
import dev.quoin.mvcc.watch.EventBatch;
import dev.quoin.mvcc.watch.History;
import dev.quoin.rpc.mvccpb.Event;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What watchers missed: from memory as far as it reaches, else by a walk over the store. */
final class StoredHistory implements History {

    private static final Logger LOGGER = LoggerFactory.getLogger(StoredHistory.class);

    /** A revision that takes more heap than this is read from the store, one record at a time. */
    private static final Threshold FROM_RING_BYTES_MAX =
            Threshold.bytes("revision-from-cache", (int) MemoryShare.EVENT_BATCH.bytes());

    private static final int EVENT_BYTES = 160;

    private final Revisions revisions;
    private final KeyIndex index;
    private final RevisionValues values;
    private final StateStore store;

    StoredHistory(Revisions revisions, KeyIndex index, RevisionValues values, StateStore store) {
        this.revisions = revisions;
        this.index = index;
        this.values = values;
        this.store = store;
    }

    @Override
    public long revision() {
        return revisions.current;
    }

    @Override
    public long compactRevision() {
        return revisions.compacted;
    }

    @Override
    public long reclaimedRevision() {
        return revisions.reclaimed;
    }

    @Override
    public boolean isIncomplete(long revision) {
        return revision == revisions.incomplete;
    }

    @Override
    public boolean failed() {
        return revisions.released || store.failure() != null;
    }

    @Override
    public long read(long fromRevision, long toRevision, EventBatch eventBatch) throws BackendException {
        long main = fromRevision;
        while (main <= toRevision && !eventBatch.full()) {
            main = fromMemory(main, eventBatch) ? main + 1 : fromStore(main, toRevision, eventBatch);
        }
        return main - 1;
    }

    /** Adds all events of a revision if they are in memory. Otherwise it adds none, and returns false. */
    private boolean fromMemory(long main, EventBatch eventBatch) throws BackendException {
        Changes changes = values.unstored(main);
        if (changes != null && !changes.complete()) {
            // This waits until the revision's store transaction has ended, so that a snapshot has all its records.
            store.begin().end();
            return false;
        }
        if (changes != null) {
            for (int sub = 0; sub < changes.size() && !eventBatch.cut(); sub++) {
                KeyValue change = changes.get(sub);
                eventBatch.add(event(change.getVersion() == 0, change));
            }
            return true;
        }
        // The ring may lose a record at any time, so that nothing is added until all are at hand.
        List<Event> events = new ArrayList<>(1);
        long bytes = 0;
        for (int sub = 0; bytes < FROM_RING_BYTES_MAX.get(); sub++) {
            ValueRing.Copy copy = values.recent(main, sub);
            if (copy == null) {
                return false;
            }
            events.add(stored(main, copy.tombstone(), copy.bytes()));
            bytes += (long) copy.bytes().length + EVENT_BYTES;
            if (copy.last()) {
                events.forEach(eventBatch::add);
                return true;
            }
        }
        return false;
    }

    /**
     * Adds revisions from the store in order, and returns the next revision to read. A missing revision is skipped if a
     * later one is present, because main revisions may have gaps after a restore.
     */
    private long fromStore(long from, long wanted, EventBatch eventBatch) throws BackendException {
        // A revision whose store transaction is still open must not be taken for a missing one.
        long toRevision = Math.min(wanted, Math.max(from, values.firstUnstored() - 1));
        byte[] first = RevisionKey.encode(from, 0, false);
        byte[] end = RevisionKey.encode(toRevision + 1, 0, false);
        long last = from - 1;
        try (BackendSnapshot snapshot = store.pin();
                BackendSnapshot.Cursor cursor = snapshot.scan(Bucket.KEY, first, end)) {
            while (cursor.next()) {
                RevisionKey revision = RevisionKey.decode(cursor.key());
                if (eventBatch.cut()) {
                    return last + 1;
                }
                if (revision.main() != last && eventBatch.full()) {
                    return revision.main();
                }
                last = revision.main();
                eventBatch.add(stored(last, revision.tombstone(), cursor.value()));
            }
        }
        return last < from ? toRevision + 1 : last + 1;
    }

    private static Event stored(long main, boolean tombstone, byte[] record) throws BackendException {
        KeyValue keyValue = RevisionValues.parse(record);
        return event(
                tombstone, tombstone ? keyValue.toBuilder().setModRevision(main).build() : keyValue);
    }

    private static Event event(boolean delete, KeyValue keyValue) {
        return Event.newBuilder()
                .setType(delete ? Event.EventType.DELETE : Event.EventType.PUT)
                .setKv(keyValue)
                .build();
    }

    @Override
    public @Nullable KeyValue previous(ByteString key, long modRevision) {
        if (modRevision - 1 < revisions.reclaimed) {
            return null;
        }
        KeyRevision found = index.get(key.toByteArray(), modRevision - 1);
        if (found == null) {
            return null;
        }
        try {
            return values.read(found.main(), found.sub());
        } catch (BackendException e) {
            // As in etcd, the event is sent without its previous value.
            LOGGER.warn("cannot read the value before revision {}", modRevision, e);
            return null;
        }
    }
}
