package dev.quoin.backend.xodus;

import dev.quoin.api.backend.Bucket;
import dev.quoin.api.shares.MemoryShare;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import jetbrains.exodus.ArrayByteIterable;
import jetbrains.exodus.ExodusException;
import jetbrains.exodus.env.EnvironmentImpl;
import jetbrains.exodus.env.ReadWriteTransaction;
import jetbrains.exodus.env.Store;
import jetbrains.exodus.env.TransactionAcquireTimeoutException;
import jetbrains.exodus.gc.GarbageCollector;
import jetbrains.exodus.gc.UtilizationProfile;
import jetbrains.exodus.io.RemoveBlockType;

/**
 * Rewrites the live records of a file, and deletes it once {@link LiveRecords} finds none in it. Xodus's own cleaning finds the live
 * records by way of the dead ones, so it loses keys if one of those is damaged; and it has no limit on the heap. One thread at a
 * time may use this class.
 */
final class FileCleaning {

    /** The heap for one transaction. A file of large values may take several. */
    private static final LongSupplier HEAP_BYTES_MAX = MemoryShare.XODUS_CLEANING.limit();

    private final EnvironmentImpl environment;
    private final UtilizationProfile utilization;
    private final Map<Bucket, Store> stores;
    private final Supplier<XodusSnapshot> snapshots;
    private final LiveRecords live;

    /** The files that are cleaned and not deleted yet. */
    private final Set<Long> cleaned = new HashSet<>();

    /** Those of them that no open snapshot can read. */
    private final Queue<Long> unread = new ConcurrentLinkedQueue<>();

    FileCleaning(
            EnvironmentImpl environment,
            Map<Bucket, Store> stores,
            Supplier<XodusSnapshot> snapshots,
            LiveRecords live) {
        this.environment = environment;
        this.utilization = environment.getGC().getUtilizationProfile();
        this.stores = stores;
        this.snapshots = snapshots;
        this.live = live;
    }

    /**
     * Cleans the file with the fewest live bytes, and returns whether there was any to clean.
     *
     * @param whenUnread runs, on any thread, when {@link #deleteUnread} can delete that file
     */
    boolean cleanNext(Runnable whenUnread) {
        Iterator<Long> sorted = utilization.getFilesSortedByUtilization$xodus_environment(
                environment.getLog().getHighFileAddress());
        while (sorted.hasNext()) {
            long file = sorted.next();
            if (!cleaned.contains(file)) {
                if (empty(file)) {
                    retire(file, whenUnread);
                }
                return true;
            }
        }
        return false;
    }

    /** Returns false if it has to be tried again. It commits at least once, for Xodus's own records. */
    private boolean empty(long file) {
        List<LiveRecords.Node> nodes = live.find(file, HEAP_BYTES_MAX.getAsLong());
        while (rewrite(nodes)) {
            if (nodes.isEmpty()) {
                return true;
            }
            long rewritten = nodes.get(0).address();
            nodes = live.find(file, HEAP_BYTES_MAX.getAsLong());
            if (nodes.isEmpty()) {
                return true;
            }
            if (nodes.get(0).address() == rewritten) {
                throw new ExodusException(
                        "the record at address " + rewritten + " of the log cannot be moved; defragment the store");
            }
        }
        return false;
    }

    private boolean rewrite(List<LiveRecords.Node> nodes) {
        ReadWriteTransaction transaction;
        try {
            // This kind of transaction rewrites Xodus's whole list of stores.
            transaction = environment.beginGCTransaction();
        } catch (TransactionAcquireTimeoutException e) {
            return false;
        }
        try (XodusSnapshot state = snapshots.get()) {
            // Xodus's only other records say how full the files are. They count only after a proper close, which writes
            // them anew.
            if (environment.storeExists(GarbageCollector.UTILIZATION_PROFILE_STORE_NAME, transaction)) {
                environment.removeStore(GarbageCollector.UTILIZATION_PROFILE_STORE_NAME, transaction);
            }
            for (LiveRecords.Node node : nodes) {
                Store store = Objects.requireNonNull(stores.get(node.bucket()));
                ArrayByteIterable key = new ArrayByteIterable(node.key().array());
                // A batch may have changed the key since it was found.
                byte[] value = state.value(node.bucket(), node.key().array());
                store.put(transaction, key, new ArrayByteIterable(value == null ? new byte[1] : value));
                if (value == null) {
                    store.delete(transaction, key);
                }
            }
            return transaction.forceFlush();
        } finally {
            transaction.abort();
        }
    }

    private void retire(long file, Runnable whenUnread) {
        cleaned.add(file);
        live.forget(file);
        // Its dead bytes must not cause further cleaning.
        utilization.resetFile$xodus_environment(file);
        utilization.estimateTotalBytes$xodus_environment();
        environment.executeTransactionSafeTask(() -> {
            unread.add(file);
            whenUnread.run();
        });
    }

    /** Deletes the cleaned files that no snapshot reads any longer. */
    void deleteUnread() {
        if (unread.isEmpty()) {
            return;
        }
        // The copies must be durable before the originals are gone.
        environment.flushAndSync();
        for (Long file = unread.poll(); file != null; file = unread.poll()) {
            cleaned.remove(file);
            utilization.removeFile$xodus_environment(file);
            environment.removeFiles(new long[] {file}, RemoveBlockType.Delete);
        }
        LogGaps.record(environment.getLog());
        utilization.estimateTotalBytes$xodus_environment();
    }
}
