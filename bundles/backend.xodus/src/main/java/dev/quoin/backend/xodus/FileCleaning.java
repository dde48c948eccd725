package dev.quoin.backend.xodus;

import dev.quoin.backend.xodus.FileCommits.Commit;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Queue;
import jetbrains.exodus.env.EnvironmentImpl;
import jetbrains.exodus.env.ReadWriteTransaction;
import jetbrains.exodus.env.TransactionAcquireTimeoutException;
import jetbrains.exodus.gc.GarbageCollector;
import jetbrains.exodus.log.Log;
import jetbrains.exodus.log.LoggableIterator;
import jetbrains.exodus.log.RandomAccessLoggable;
import org.jspecify.annotations.Nullable;

/**
 * Cleans files within a limit on the heap. Xodus cleans at least a whole file in one transaction, which takes over 50 MiB if its
 * records are small. So the live records of such a file are first copied in several transactions. Only Xodus's own cleaning
 * deletes a file, after it has copied whatever is still live. This class runs on the thread of Xodus's cleaner.
 */
final class FileCleaning {

    private final EnvironmentImpl environment;
    private final Log log;
    private final long heapBytesMax;

    /** @param heapBytesMax the limit for one transaction, which only a single earlier commit of more than that size exceeds */
    FileCleaning(EnvironmentImpl environment, long heapBytesMax) {
        this.environment = environment;
        this.log = environment.getLog();
        this.heapBytesMax = heapBytesMax;
    }

    /** Cleans one or more of the files with the fewest live bytes, and returns whether there was any to clean. */
    boolean cleanNext() {
        GarbageCollector collector = environment.getGC();
        Iterator<Long> sorted = collector
                .getUtilizationProfile()
                .getFilesSortedByUtilization$xodus_environment(log.getHighFileAddress());
        if (!sorted.hasNext()) {
            return false;
        }
        FileCommits first = FileCommits.read(log, sorted.next());
        if (first.heapBytes() <= heapBytesMax) {
            collector.cleanFiles$xodus_environment(new WithinLimit(first, sorted));
        } else if (copyInParts(first.commits())) {
            collector.doCleanFile(first.file());
        }
        return true;
    }

    /** Returns false if it has to be tried again. */
    private boolean copyInParts(List<Commit> commits) {
        Queue<Commit> left = new ArrayDeque<>(commits);
        while (!left.isEmpty()) {
            ReadWriteTransaction transaction;
            try {
                transaction = environment.beginGCTransaction();
            } catch (TransactionAcquireTimeoutException e) {
                return false;
            }
            try {
                long heap = 0;
                do {
                    heap += left.element().heapBytes();
                    copy(left.remove(), transaction);
                } while (!left.isEmpty() && heap + left.element().heapBytes() <= heapBytesMax);
                if (!transaction.isIdempotent() && !transaction.forceFlush()) {
                    return false;
                }
            } finally {
                transaction.abort();
            }
        }
        return true;
    }

    private void copy(Commit commit, ReadWriteTransaction transaction) {
        LoggableIterator records = log.getLoggableIterator(commit.address());
        RandomAccessLoggable first = records.next();
        transaction.openStoreByStructureId(first.getStructureId()).reclaim(transaction, first, records);
    }

    /** Yields files for as long as they fit into one transaction together. */
    private final class WithinLimit implements Iterator<Long> {
        private final Iterator<Long> further;
        private @Nullable FileCommits next;
        private long heap;

        WithinLimit(FileCommits first, Iterator<Long> further) {
            this.next = first;
            this.further = further;
        }

        @Override
        public boolean hasNext() {
            return peek() != null;
        }

        @Override
        public Long next() {
            FileCommits taken = peek();
            if (taken == null) {
                throw new NoSuchElementException();
            }
            heap += taken.heapBytes();
            next = null;
            return taken.file();
        }

        private @Nullable FileCommits peek() {
            if (next == null && further.hasNext()) {
                next = FileCommits.read(log, further.next());
            }
            return next != null && heap + next.heapBytes() <= heapBytesMax ? next : null;
        }
    }
}
