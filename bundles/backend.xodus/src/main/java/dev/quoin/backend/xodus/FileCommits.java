package dev.quoin.backend.xodus;

import java.util.ArrayList;
import java.util.List;
import jetbrains.exodus.ByteIterator;
import jetbrains.exodus.log.CompressedUnsignedLongByteIterable;
import jetbrains.exodus.log.Log;
import jetbrains.exodus.log.LoggableIterator;
import jetbrains.exodus.log.RandomAccessLoggable;

/**
 * The commits that have records in one file of the log. To clean a file, Xodus loads the live records of each of them onto the
 * heap, also those that lie in the neighbouring files.
 */
record FileCommits(long file, List<Commit> commits) {

    /** The objects of one mutable node. A node also keeps its bytes in the cache's page alive. */
    private static final int NODE_BYTES = 256;

    /**
     * What one transaction wrote to one bucket.
     *
     * @param address its first record in this file
     * @param heapBytes an estimate of the heap for copying it, if all of its records are live
     */
    record Commit(long address, long heapBytes) {}

    /** Reads the headers of a file's records. */
    static FileCommits read(Log log, long file) {
        List<Commit> commits = new ArrayList<>();
        LoggableIterator records = log.getLoggableIterator(file);
        while (records.hasNext()) {
            RandomAccessLoggable first = records.next();
            if (first.getAddress() >= file + log.getFileLengthBound()) {
                break;
            }
            if (TrieNode.isNode(first.getType())) {
                commits.add(readCommit(first, records, log.getCachePageSize()));
            }
        }
        return new FileCommits(file, commits);
    }

    private static Commit readCommit(RandomAccessLoggable first, LoggableIterator records, int pageBytes) {
        RandomAccessLoggable last = first;
        long heap = NODE_BYTES;
        while (!TrieNode.isRoot(last.getType()) && records.hasNext()) {
            heap += TrieNode.isNode(last.getType()) ? NODE_BYTES + Math.min(last.length(), pageBytes) : 0;
            last = records.next();
        }
        // The part of the commit in earlier files is assumed to have records of the same size.
        long seen = last.getAddress() - first.getAddress() + last.length();
        double parts = Math.max(1, (double) bytesBefore(last) / seen);
        return new Commit(first.getAddress(), (long) (heap * parts));
    }

    /** Returns the distance from the start of a commit to its root, or 0 if the record does not state it. */
    private static long bytesBefore(RandomAccessLoggable root) {
        if (!TrieNode.hasBackReference(root.getType())) {
            return 0;
        }
        ByteIterator fields = root.getData().iterator();
        long unusedSize = CompressedUnsignedLongByteIterable.getLong(fields);
        return CompressedUnsignedLongByteIterable.getLong(fields);
    }

    long heapBytes() {
        return commits.stream().mapToLong(Commit::heapBytes).sum();
    }
}
