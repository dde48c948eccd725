package dev.quoin.backend.xodus;

import dev.quoin.api.backend.Bucket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Finds the records of a file that can be reached from the tries' roots. It never reads a dead record: no checksum covers one, and
 * nothing else would notice its damage.
 *
 * <p>To spare a walk of the whole store for each file, it remembers in which parts of the tries a file has had live nodes. A part is
 * named by the first seven bytes of the path to a node, which for revisions makes groups of 256. One revision may have
 * millions of changes, so these form groups of 256 too. A path stays the same for as long as its node lives, and a dead node stays
 * dead. One thread at a time may use this class.
 *
 * <p>That takes 8 bytes for each such group in a file. The first cleaning after a start reads all live nodes once,
 * while commits go on.
 */
final class LiveRecords {

    private static final int PART_BYTES = 7;

    /** The bytes of a revision's key that number the change within the revision, without the last one. */
    private static final int CHANGE_START = 9;

    private static final int CHANGE_END = 16;
    private static final long NO_GROUP = 0;

    /** Estimates of the heap that Xodus takes for a changed node, and for each of its children. */
    private static final int NODE_HEAP_BYTES = 384;

    private static final int CHILD_HEAP_BYTES = 48;

    /** A live node, and the key that ends at it. That key has no value if the node only leads to others. */
    record Node(Bucket bucket, ByteBuffer key, long address) {}

    private final TrieReader tries;
    private final long fileBytes;
    private final Supplier<XodusSnapshot> snapshots;
    private final BooleanSupplier canceled;

    /** The sorted parts and groups of changes by the address of the file. */
    private final Map<Long, long[]> partsByFile = new HashMap<>();

    /** Every live node below this address is in {@link #partsByFile}. */
    private long indexedEnd;

    /** @param canceled ends a walk with a {@link CancellationException} */
    LiveRecords(TrieReader tries, long fileBytes, Supplier<XodusSnapshot> snapshots, BooleanSupplier canceled) {
        this.tries = tries;
        this.fileBytes = fileBytes;
        this.snapshots = snapshots;
        this.canceled = canceled;
    }

    /** Reads the nodes that were written since the last call. The first call reads all live nodes. */
    void updateIndex() {
        try (XodusSnapshot state = snapshots.get()) {
            Indexing walk = new Indexing();
            walk.all(state);
            walk.found.forEach((file, parts) -> partsByFile.put(
                    file,
                    LongStream.concat(Arrays.stream(parts(file)), parts.build())
                            .sorted()
                            .distinct()
                            .toArray()));
            indexedEnd = state.end();
        }
    }

    /** Returns live nodes of a full file, as many as can be rewritten with about so much heap. It is empty only if there are none. */
    List<Node> find(long file, long heapBytesMax) {
        if (indexedEnd < file + fileBytes) {
            updateIndex();
        }
        try (XodusSnapshot state = snapshots.get()) {
            Search walk = new Search(file, heapBytesMax);
            walk.all(state);
            return walk.found;
        }
    }

    /** Forgets a file that has no live node. */
    void forget(long file) {
        partsByFile.remove(file);
    }

    private long[] parts(long file) {
        return partsByFile.getOrDefault(file, new long[0]);
    }

    /** Visits the nodes at or above an address. A child is written before its parent, so it skips the subtrees of older nodes. */
    private abstract class Walk {

        private final LogBuffer log = tries.newBuffer();
        private final long lowest;
        byte[] path = new byte[32];

        Walk(long lowest) {
            this.lowest = lowest;
        }

        /** Returns whether to read the node to which so many bytes of {@link #path} lead. */
        abstract boolean enters(long address, int pathBytes);

        /** Follows the visits of the node's children. It returns whether the node or one below it was wanted. */
        abstract boolean leave(Bucket bucket, TrieNode node, int keyBytes, boolean wantedBelow);

        final void all(XodusSnapshot state) {
            for (Bucket bucket : Bucket.values()) {
                // An empty trie has a root too, unless its address is negative.
                visit(bucket, state.trie(bucket).root(), 0, state.end());
            }
        }

        private boolean visit(Bucket bucket, long address, int pathBytes, long committed) {
            if (address < lowest || !enters(address, pathBytes)) {
                return false;
            }
            if (canceled.getAsBoolean()) {
                throw new CancellationException("the store is closing");
            }
            TrieNode node = new TrieNode(log, address, committed);
            int keyBytes = pathBytes + node.prefix.length;
            if (keyBytes >= path.length) {
                path = Arrays.copyOf(path, 2 * keyBytes);
            }
            System.arraycopy(node.prefix, 0, path, pathBytes, node.prefix.length);
            boolean wantedBelow = false;
            for (int child = 0; child < node.childCount; child++) {
                path[keyBytes] = node.label(child);
                wantedBelow |= visit(bucket, node.childAddress(child), keyBytes + 1, committed);
            }
            return leave(bucket, node, keyBytes, wantedBelow);
        }

        /** Returns the part of the current path, which is continued with {@code padding} if it is short. */
        final long part(int pathBytes, int padding) {
            long part = 0;
            for (int i = 0; i < PART_BYTES; i++) {
                part = (part << 8) | (i < pathBytes ? path[i] & 0xff : padding);
            }
            return part;
        }

        /**
         * Returns the group of changes to which the current path and all below it belong. It is negative, unlike a part. A revision's
         * first 256 changes have {@link #NO_GROUP}. Groups of different revisions may be equal, which only costs reads.
         */
        final long changeGroup(int pathBytes) {
            if (pathBytes < CHANGE_END) {
                return NO_GROUP;
            }
            long group = 0;
            for (int i = CHANGE_START; i < CHANGE_END; i++) {
                group = (group << 8) | (path[i] & 0xff);
            }
            return group == 0 ? NO_GROUP : Long.MIN_VALUE | (group << 8) | (path[PART_BYTES] & 0xff);
        }
    }

    private final class Indexing extends Walk {

        private final Map<Long, LongStream.Builder> found = new HashMap<>();
        private final Set<Long> filesOfPart = new HashSet<>();
        private long currentPart;
        private long currentGroup;

        Indexing() {
            super(indexedEnd);
        }

        @Override
        boolean enters(long address, int pathBytes) {
            long part = part(pathBytes, 0);
            long group = changeGroup(pathBytes);
            if (part != currentPart || group != currentGroup) {
                currentPart = part;
                currentGroup = group;
                filesOfPart.clear();
            }
            long file = address - address % fileBytes;
            if (filesOfPart.add(file)) {
                LongStream.Builder parts = found.computeIfAbsent(file, unused -> LongStream.builder());
                parts.add(part);
                if (group != NO_GROUP) {
                    parts.add(group);
                }
            }
            return true;
        }

        @Override
        boolean leave(Bucket bucket, TrieNode node, int keyBytes, boolean wantedBelow) {
            return true;
        }
    }

    private final class Search extends Walk {

        private final List<Node> found = new ArrayList<>();
        private final long fileEnd;
        private final long[] parts;
        private long heapBytesLeft;
        private long lastPage = -1;

        Search(long file, long heapBytesMax) {
            super(file);
            this.fileEnd = file + fileBytes;
            this.parts = parts(file);
            this.heapBytesLeft = heapBytesMax;
        }

        @Override
        boolean enters(long address, int pathBytes) {
            long group = changeGroup(pathBytes);
            if (group != NO_GROUP && Arrays.binarySearch(parts, group) < 0) {
                return false;
            }
            int at = Arrays.binarySearch(parts, part(pathBytes, 0));
            int first = at < 0 ? -at - 1 : at;
            return heapBytesLeft > 0 && first < parts.length && parts[first] <= part(pathBytes, 0xff);
        }

        @Override
        boolean leave(Bucket bucket, TrieNode node, int keyBytes, boolean wantedBelow) {
            // Rewriting a node rewrites the path to it.
            if (!wantedBelow) {
                if (node.address >= fileEnd) {
                    return false;
                }
                found.add(new Node(bucket, ByteBuffer.wrap(Arrays.copyOf(path, keyBytes)), node.address));
            }
            // A changed node keeps its page of Xodus's cache alive.
            long page = node.address / XodusSettings.CACHE_PAGE_BYTES;
            heapBytesLeft -= page == lastPage ? 0 : XodusSettings.CACHE_PAGE_BYTES;
            heapBytesLeft -= NODE_HEAP_BYTES + (long) node.childCount * CHILD_HEAP_BYTES + keyBytes + node.valueBytes;
            lastPage = page;
            return true;
        }
    }
}
