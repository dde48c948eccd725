package dev.quoin.mvcc;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.api.mvcc.FutureRevisionException;
import dev.quoin.api.mvcc.KvHash;
import dev.quoin.mvcc.index.KeyIndex;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * etcd's hashes over a snapshot of the store.
 *
 * <p>{@code HashKV} covers the records up to a revision. Of those that lie at or below the compacted revision it takes
 * the ones that are the newest of their key at the hashed revision; where no key is alive there, etcd takes what its
 * compaction left. Members that delete at different speeds must agree, so what is about to be deleted is never hashed.
 */
final class HistoryHash {

    private static final Set<String> IGNORED_META =
            Set.of(MetaKeys.CONSISTENT_INDEX, MetaKeys.TERM, MetaKeys.STORAGE_VERSION);

    private final Revisions revisions;
    private final KeyIndex index;
    private final StateStore store;
    private final boolean keepTombstone;

    HistoryHash(Revisions revisions, KeyIndex index, StateStore store, boolean keepTombstone) {
        this.revisions = revisions;
        this.index = index;
        this.store = store;
        this.keepTombstone = keepTombstone;
    }

    /** Computes {@code HashKV}. As in etcd, revision 0 means the newest revision, and a negative one hashes no records. */
    KvHash hashKv(long atRevision) throws CompactedException, FutureRevisionException, BackendException {
        while (true) {
            long current = revisions.current;
            long compacted = revisions.compacted;
            // Versions that delete a tombstone at the compacted revision refuse to hash there.
            if (atRevision > 0 && (keepTombstone ? atRevision < compacted : atRevision <= compacted)) {
                throw new CompactedException();
            }
            if (atRevision > current) {
                throw new FutureRevisionException();
            }
            long revision = atRevision == 0 ? current : atRevision;
            int hash = hash(revision, compacted, index.anyLiveAt(revision), () -> {});
            if (revisions.compacted == compacted) {
                return new KvHash(hash, compacted, revision, current);
            }
        }
    }

    /**
     * Computes the hash of a compaction before it deletes its records. In deciding whether the compaction keeps any key, a
     * kept tombstone counts as a live key.
     *
     * @param compacted the revision of the previous compaction
     * @param afterEach called after each record is read; it may throw to abort the hashing
     */
    int hashCompaction(long revision, long compacted, Runnable afterEach) throws BackendException {
        boolean keepsAny = index.anyLiveAt(revision) || (keepTombstone && anyTombstoneAt(revision));
        return hash(revision, compacted, keepsAny, afterEach);
    }

    private boolean anyTombstoneAt(long revision) throws BackendException {
        byte[] from = RevisionKey.encode(revision, 0, false);
        byte[] end = RevisionKey.encode(revision + 1, 0, false);
        try (BackendSnapshot snapshot = store.pin();
                BackendSnapshot.Cursor cursor = snapshot.scan(Bucket.KEY, from, end)) {
            boolean found = false;
            while (!found && cursor.next()) {
                found = RevisionKey.decode(cursor.key()).tombstone();
            }
            return found;
        }
    }

    /**
     * Hashes the records up to {@code revision}. A record at or below {@code compacted} is included only if it is a put that
     * survives a compaction: one to {@code revision} if {@code keepsAny} is set, and otherwise one to {@code compacted}.
     */
    private int hash(long revision, long compacted, boolean keepsAny, Runnable afterEach) throws BackendException {
        CRC32C crc = new CRC32C();
        crc.update(Bucket.KEY.nameBytes());
        byte[] end = RevisionKey.encode(Math.max(0, revision + 1), 0, false);
        try (BackendSnapshot snapshot = store.pin();
                BackendSnapshot.Cursor cursor = snapshot.scan(Bucket.KEY, new byte[0], end)) {
            while (cursor.next()) {
                byte[] key = cursor.key();
                byte[] value = cursor.value();
                RevisionKey found = RevisionKey.decode(key);
                if (found.main() > compacted || covered(found, value, keepsAny ? revision : compacted)) {
                    crc.update(key);
                    crc.update(value);
                }
                afterEach.run();
            }
        }
        return (int) crc.getValue();
    }

    private boolean covered(RevisionKey found, byte[] value, long keptAt) throws BackendException {
        if (found.tombstone()) {
            // Whether a tombstone at the compacted revision is still stored depends on etcd's version, so it is never
            // hashed.
            return false;
        }
        byte[] key = RecordHead.parse(value).key();
        return index.keeps(key, keptAt, false, found.main(), found.sub());
    }

    /** Computes the result of the {@code Hash} call, which covers all buckets of a database image. */
    int hash() throws BackendException {
        CRC32C crc = new CRC32C();
        try (BackendSnapshot snapshot = store.pin()) {
            for (Bucket bucket : Bucket.values()) {
                if (!bucket.inImages()) {
                    continue;
                }
                crc.update(bucket.nameBytes());
                try (BackendSnapshot.Cursor cursor = snapshot.scan(bucket, new byte[0], null)) {
                    while (cursor.next()) {
                        byte[] key = cursor.key();
                        if (bucket == Bucket.META && IGNORED_META.contains(new String(key, StandardCharsets.UTF_8))) {
                            continue;
                        }
                        crc.update(key);
                        // etcd stores no value for an alarm that Quoin marks as temporary.
                        if (bucket != Bucket.ALARM) {
                            crc.update(cursor.value());
                        }
                    }
                }
            }
        }
        return (int) crc.getValue();
    }
}
