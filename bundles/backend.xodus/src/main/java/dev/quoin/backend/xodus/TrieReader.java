package dev.quoin.backend.xodus;

import dev.quoin.api.shares.MemoryShare;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads the committed tries of one store straight from its files. Xodus's own reads pass every value through a cache of pages on
 * the heap, and decode each node on the path again. This class caches only inner nodes. Any thread may use it.
 */
final class TrieReader {

    /** An inner node takes at most 2 KiB. */
    private static final int CACHED_NODES = (int) (MemoryShare.XODUS_NODES.bytes() >> 11);

    private static final int CACHED_PREFIX_BYTES_MAX = 64;
    private static final int BUFFERS = 13;

    private final LogFileReader files;
    private final long fileBytes;

    /** A node is in the slot of its address's hash, or in the next one. */
    private final AtomicReferenceArray<@Nullable TrieNode> nodes = new AtomicReferenceArray<>(CACHED_NODES + 1);

    /** Idle buffers by thread, so that a thread's next read finds what was read ahead. */
    private final AtomicReferenceArray<@Nullable LogBuffer> buffers = new AtomicReferenceArray<>(BUFFERS);

    /**
     * One state of a trie.
     *
     * @param root the address of the root, which is negative if the trie was never written
     * @param committed the address at which the commit of that state ends
     */
    record Trie(long root, long size, long committed) {}

    TrieReader(LogFileReader files, long fileBytes) {
        this.files = files;
        this.fileBytes = fileBytes;
    }

    /** Returns what {@code reading} reads from a key's node, or null if the key does not exist. */
    <T> @Nullable T read(Trie trie, byte[] key, BiFunction<TrieNode, LogBuffer, T> reading) {
        int slot = Math.floorMod(Thread.currentThread().hashCode(), BUFFERS);
        LogBuffer idle = buffers.getAndSet(slot, null);
        LogBuffer log = idle == null ? newBuffer() : idle;
        TrieNode node = trie.size() == 0 ? null : find(trie, key, log);
        T result = node == null ? null : reading.apply(node, log);
        buffers.set(slot, log);
        return result;
    }

    /** Returns a cursor before the first key that is not less than {@code from}. It uses no cache. */
    TrieCursor cursor(Trie trie, byte[] from) {
        return new TrieCursor(newBuffer(), trie, from);
    }

    LogBuffer newBuffer() {
        return new LogBuffer(files, fileBytes);
    }

    void forgetCached() {
        for (int i = 0; i < nodes.length(); i++) {
            nodes.set(i, null);
        }
        for (int i = 0; i < BUFFERS; i++) {
            buffers.set(i, null);
        }
    }

    private @Nullable TrieNode find(Trie trie, byte[] key, LogBuffer log) {
        long address = trie.root();
        int matched = 0;
        while (true) {
            TrieNode node = node(address, trie, log);
            int end = matched + node.prefix.length;
            if (end > key.length || !Arrays.equals(node.prefix, 0, node.prefix.length, key, matched, end)) {
                return null;
            }
            if (end == key.length) {
                return node.valueBytes < 0 ? null : node;
            }
            int child = node.search(key[end]);
            if (child < 0) {
                return null;
            }
            address = node.childAddress(child);
            matched = end + 1;
        }
    }

    private TrieNode node(long address, Trie trie, LogBuffer log) {
        int slot = (int) ((address * 0x9E3779B97F4A7C15L) >>> 33) % CACHED_NODES;
        TrieNode first = nodes.get(slot);
        if (first != null && first.address == address) {
            return first;
        }
        TrieNode second = nodes.get(slot + 1);
        if (second != null && second.address == address) {
            return second;
        }
        TrieNode node = new TrieNode(log, address, trie.committed());
        if (node.childCount > 0 && node.prefix.length <= CACHED_PREFIX_BYTES_MAX) {
            if (first != null) {
                nodes.set(slot + 1, first);
            }
            nodes.set(slot, node);
        }
        return node;
    }
}
