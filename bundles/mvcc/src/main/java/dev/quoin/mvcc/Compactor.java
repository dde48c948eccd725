package dev.quoin.mvcc;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.env.Clock;
import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.mvcc.MvccOptions;
import dev.quoin.mvcc.index.ForgottenRevisions;
import dev.quoin.mvcc.index.KeyHistory;
import dev.quoin.mvcc.index.KeyIndex;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One compaction: forgets revisions in the index, then deletes their records in batches, each a short transaction of the
 * store, and writes down that it is finished together with the last of them.
 *
 * <p>The index knows of every record that is stored, so the store need not be read. Records are deleted in the order of
 * their revisions, and those of one key from the oldest on: a deletion's record never goes before the puts that it ended, which
 * would come back to life if the process died in between.
 */
final class Compactor {

    private static final Logger LOGGER = LoggerFactory.getLogger(Compactor.class);

    /** Revisions after which a pass over the index pauses to have their records deleted. */
    private static final Threshold FORGOTTEN_MAX = Threshold.count("compaction-pass", 100_000);

    private static final Comparator<RevisionKey> BY_REVISION =
            Comparator.comparingLong(RevisionKey::main).thenComparingInt(RevisionKey::sub);

    private final StateStore store;
    private final KeyIndex index;
    private final Revisions revisions;
    private final RevisionValues values;
    private final MvccOptions options;
    private final MvccMeters meters;
    private final Clock clock;

    /** Records that the index has forgotten and the store may still hold. After a failure, the next compaction deletes them. */
    private List<RevisionKey> forgotten = new ArrayList<>();

    /** Long histories that the index has forgotten. They are moved to {@link #forgotten} in parts, before the index is read on. */
    private final ArrayDeque<KeyHistory> histories = new ArrayDeque<>();

    Compactor(
            StateStore store,
            KeyIndex index,
            Revisions revisions,
            RevisionValues values,
            MvccOptions options,
            MvccMeters meters,
            Clock clock) {
        this.store = store;
        this.index = index;
        this.revisions = revisions;
        this.values = values;
        this.options = options;
        this.meters = meters;
        this.clock = clock;
    }

    /**
     * Runs a compaction on the calling background thread.
     *
     * @param stopping polled regularly; if it returns true, the remaining work is left for the next start
     * @param pause sleeps for the given milliseconds, and returns false if it was cut short
     * @return whether the compaction finished
     */
    boolean compact(long revision, BooleanSupplier stopping, LongPredicate pause) throws BackendException {
        long begun = clock.nanos();
        // The store's sizes change with its batches: the total size must include what is about to be deleted.
        store.commit(Durability.BUFFERED);
        long deleted = 0;
        byte[] from = new byte[0];
        ForgottenRevisions sink = sink(revision);
        for (boolean last = false; !last; ) {
            long passBegun = clock.nanos();
            while (!last && forgotten.size() < FORGOTTEN_MAX.get()) {
                KeyHistory history = histories.peek();
                if (history != null) {
                    history.drainTo(sink, FORGOTTEN_MAX.get() - forgotten.size());
                    histories.removeIf(drained -> drained.remaining() == 0);
                } else if (from != null) {
                    from = index.compact(from, revision, options.keepTombstoneAtCompaction(), sink);
                }
                last = from == null && histories.isEmpty();
            }
            meters.indexCompactionPauseMillis.observe(millisSince(passBegun));
            forgotten.sort(BY_REVISION);
            if (!deleteAll(forgotten, last ? revision : 0, stopping, pause)) {
                return false;
            }
            deleted += forgotten.size();
            forgotten = new ArrayList<>();
        }
        finished(revision, deleted, begun);
        return true;
    }

    private ForgottenRevisions sink(long revision) {
        return new ForgottenRevisions() {
            @Override
            public void add(long main, int sub, boolean tombstone) {
                if (main == revision) {
                    revisions.incomplete = revision;
                }
                forgotten.add(new RevisionKey(main, sub, tombstone));
            }

            @Override
            public void addAll(KeyHistory history) {
                histories.add(history);
            }
        };
    }

    /** @param finishedRevision the compaction's revision if these are its last records, and otherwise 0 */
    private boolean deleteAll(
            List<RevisionKey> records, long finishedRevision, BooleanSupplier stopping, LongPredicate pause)
            throws BackendException {
        int limit = options.compactionBatchLimit();
        for (int start = 0; start < records.size() || finishedRevision != 0; start += limit) {
            if (stopping.getAsBoolean()) {
                return false;
            }
            int end = Math.min(start + limit, records.size());
            boolean last = end == records.size();
            delete(records.subList(start, end), last ? finishedRevision : 0);
            meters.compactedKeys.add(end - start);
            if (last) {
                return true;
            }
            if (!pause.test(options.compactionSleepMillis())) {
                return false;
            }
        }
        return true;
    }

    private void finished(long revision, long deleted, long begun) {
        meters.compactionTotalMillis.observe(millisSince(begun));
        meters.compacted(clock.wallMillis() / 1000);
        store.reclaim();
        values.shrinkCaches();
        LOGGER.atInfo()
                .addKeyValue("compact-revision", revision)
                .addKeyValue("took", (clock.nanos() - begun) / 1_000_000 + "ms")
                .addKeyValue("number-of-keys-compacted", deleted)
                .log("finished scheduled compaction");
    }

    private void delete(List<RevisionKey> batch, long finishedRevision) throws BackendException {
        long begun = clock.nanos();
        StoreTxn txn = store.begin();
        for (RevisionKey record : batch) {
            txn.delete(Bucket.KEY, RevisionKey.encode(record.main(), record.sub(), record.tombstone()));
        }
        if (finishedRevision != 0) {
            txn.put(Bucket.META, MetaKeys.finishedCompaction(), RevisionKey.encode(finishedRevision, 0, false));
        }
        txn.end();
        meters.compactionPauseMillis.observe(millisSince(begun));
        // Each batch of deletions is committed on its own, as in etcd. So deletions do not fill the store's queue, a
        // B-tree copies a bounded number of pages, and the size in use has fallen when a physical compaction is
        // answered.
        store.commit(Durability.BUFFERED);
    }

    private double millisSince(long begun) {
        return (clock.nanos() - begun) / 1e6;
    }
}
