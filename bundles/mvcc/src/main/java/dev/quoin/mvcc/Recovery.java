package dev.quoin.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.CorruptRecordException;
import dev.quoin.api.backend.StateStore;
import dev.quoin.mvcc.index.IndexReplay;
import dev.quoin.mvcc.index.KeyIndex;
import dev.quoin.mvcc.index.KeyRevision;
import dev.quoin.mvcc.lease.LeaseTable;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.channels.ReadableByteChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Rebuilds what is kept in memory from the store. */
final class Recovery {

    private static final Logger LOGGER = LoggerFactory.getLogger(Recovery.class);

    private final StateStore store;
    private final Revisions revisions;
    private final LeaseTable leases;
    private final RebuildProgress progress;
    private KeyIndex index = new KeyIndex();

    /** Keys whose lease is gone, during a scan of all records. Normally a later record deletes each of them. */
    private final Map<ByteString, Long> orphans = new HashMap<>();

    private boolean anyLease;

    /**
     * Optional inputs for rebuilding the index.
     *
     * @param records a snapshot to scan instead of the store, or null to scan the store
     * @param index the bytes of a saved index, or null if there is none
     */
    record Sources(
            @Nullable BackendSnapshot records, @Nullable ReadableByteChannel index) {

        /** Rebuilds the index from the store's own records. */
        static final Sources NONE = new Sources(null, null);
    }

    Recovery(StateStore store, Revisions revisions, LeaseTable leases, RebuildProgress progress) {
        this.store = store;
        this.revisions = revisions;
        this.leases = leases;
        this.progress = progress;
    }

    /**
     * Fills the index and the leases' keys, and sets the revisions.
     *
     * @return revision of a compaction that was begun and not finished, or 0
     */
    long run(Sources sources) throws BackendException {
        leases.load(store);
        long finished = MetaKeys.revision(store, MetaKeys.finishedCompaction());
        long scheduled = MetaKeys.revision(store, MetaKeys.scheduledCompaction());
        BackendSnapshot records = sources.records();
        long newest = sources.index() == null ? -1 : load(sources.index(), finished, Math.max(finished, scheduled));
        if (newest < 0) {
            newest = records == null ? scanStore() : scan(records);
        }
        // The newest records may have been deletions that a compaction removed; revisions must not be used twice.
        revisions.current = Math.max(newest, Math.max(finished, scheduled));
        revisions.compacted = Math.max(finished, scheduled);
        revisions.reclaimed = revisions.compacted;
        LOGGER.info("kvstore restored at revision {}, compacted to {}", revisions.current, revisions.compacted);
        return scheduled > finished ? scheduled : 0;
    }

    /**
     * Notes whether the last compaction may have deleted events of its own revision. Nothing records that, so it is assumed where
     * compactions do not keep such deletions. Elsewhere it shows only in a revision without records, which an earlier level has left.
     */
    void checkCompactedRevision(boolean keepsTombstones) throws BackendException {
        long compacted = revisions.compacted;
        // Revision 1 is the empty store.
        if (compacted > 1 && !isComplete(compacted, keepsTombstones)) {
            revisions.incomplete = compacted;
        }
    }

    /** The empty record with which a restore raises the revision is all that its revision ever had. */
    private boolean isComplete(long revision, boolean keepsTombstones) throws BackendException {
        try (BackendSnapshot records = store.pin();
                BackendSnapshot.Cursor cursor = records.scan(
                        Bucket.KEY,
                        RevisionKey.encode(revision, 0, false),
                        RevisionKey.encode(revision + 1, 0, false))) {
            return cursor.next() && (keepsTombstones || cursor.value().length == 0);
        }
    }

    /** Returns the index that {@link #run} has rebuilt. */
    KeyIndex index() {
        return index;
    }

    /** Loads a saved index and brings it up to date. Returns the newest revision, or -1 if the index cannot be used. */
    private long load(ReadableByteChannel image, long finished, long scheduled) throws BackendException {
        IndexReader.Read read;
        try {
            read = new IndexReader(image).read(finished);
        } catch (IOException e) {
            return unusable(String.valueOf(e.getMessage()));
        }
        try (BackendSnapshot records = store.pin()) {
            byte[] from = RevisionKey.encode(read.revision() + 1, 0, false);
            long newest = Math.max(read.revision(), replay(records, from, read.index(), (key, lease) -> {}));
            if (scheduled > read.compacted()) {
                new CompactionReplay(read.index(), records, progress).run(read.revision(), finished, scheduled);
            }
            KeyIndex loaded = read.index().index();
            long missing = read.index().records() - records.count(Bucket.KEY);
            if (missing > 0 && scheduled == read.compacted()) {
                throw new CorruptRecordException(
                        Bucket.KEY, "there is no record of " + missing + " revisions in the saved index");
            }
            if (missing != 0) {
                return unusable("the store has another number of records");
            }
            index = loaded;
            attachLeasedKeys(records, newest);
            LOGGER.atInfo().addKeyValue("saved-revision", read.revision()).log("loaded the saved key index");
            return newest;
        }
    }

    private static long unusable(String reason) {
        LOGGER.atInfo().addKeyValue("reason", reason).log("the saved key index cannot be used; reading all records");
        return -1;
    }

    /** Reads the records of the keys that have a lease, in the store's order, because the index lacks the leases' IDs. */
    private void attachLeasedKeys(BackendSnapshot records, long revision) throws BackendException {
        List<byte[]> leased = new ArrayList<>();
        List<KeyRevision> page = new ArrayList<>();
        for (byte[] next = new byte[0]; next != null; page.clear()) {
            next = index.page(next, null, revision, KeyIndex.ALL_CHANGES, page);
            for (KeyRevision found : page) {
                if (found.leased()) {
                    leased.add(RevisionKey.encode(found.main(), found.sub(), false));
                }
            }
        }
        leased.sort(Arrays::compareUnsigned);
        for (byte[] key : leased) {
            byte[] record = records.get(Bucket.KEY, key);
            if (record == null) {
                throw new CorruptRecordException(Bucket.KEY, "there is no record of " + RevisionKey.decode(key));
            }
            progress.read(RevisionKey.decode(key).main());
            RecordHead head = RecordHead.parse(record);
            attach(UnsafeByteOperations.unsafeWrap(head.key()), head.lease());
        }
    }

    private long scanStore() throws BackendException {
        try (BackendSnapshot snapshot = store.pin()) {
            return scan(snapshot);
        }
    }

    private long scan(BackendSnapshot records) throws BackendException {
        IndexReplay replay = new IndexReplay();
        long newest = replay(records, new byte[0], replay, this::followLease);
        index = replay.index();
        orphans.forEach(this::attach);
        return newest;
    }

    /**
     * Adds the records from a key of the store on to an index, and returns the last one's main revision, or 1 if there is none.
     *
     * @param leaseOfKey receives each record's key and lease
     */
    private long replay(BackendSnapshot records, byte[] from, IndexReplay into, ObjLongConsumer<ByteString> leaseOfKey)
            throws BackendException {
        long newest = 1;
        try (BackendSnapshot.Cursor cursor = records.scan(Bucket.KEY, from, null)) {
            while (cursor.next()) {
                RevisionKey revision = RevisionKey.decode(cursor.key());
                KeyValue record = RevisionValues.parse(cursor.value());
                byte[] key = record.getKey().toByteArray();
                newest = revision.main();
                progress.read(newest);
                if (revision.tombstone()) {
                    into.tombstone(key, newest, revision.sub());
                } else {
                    // The size may differ from the record's length, if another program has encoded the record.
                    into.put(
                            key,
                            newest,
                            revision.sub(),
                            record.getLease() != 0,
                            record.getCreateRevision(),
                            record.getVersion(),
                            record.getSerializedSize());
                }
                leaseOfKey.accept(UnsafeByteOperations.unsafeWrap(key), record.getLease());
            }
        }
        return newest;
    }

    private void followLease(ByteString key, long lease) {
        anyLease |= lease != 0;
        if (anyLease && lease == 0) {
            leases.detach(key);
        }
        if (lease != 0 && !leases.attach(lease, key)) {
            orphans.put(key, lease);
        } else if (!orphans.isEmpty()) {
            orphans.remove(key);
        }
    }

    private void attach(ByteString key, long lease) {
        if (!leases.attach(lease, key)) {
            LOGGER.warn("failed to attach a key to lease {}: there is no such lease", Long.toHexString(lease));
        }
    }
}
