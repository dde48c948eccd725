package dev.quoin.api.shares;

import static java.lang.Math.max;
import static java.lang.Math.min;

import dev.quoin.api.jvm.MemberJvm;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.ToLongFunction;

/**
 * The table of what a member holds in memory. Each buffer, batch, cache and queue takes its size from a row, so that the sizes can be
 * added up. This class is thread-safe.
 *
 * <p>A row has a size for the smallest supported heap, where all rows fit together, and a formula for large heaps. Between the two it
 * grows evenly. The rows fit together in a larger heap too, because the queues have only what the state leaves: they shrink towards
 * their smallest sizes as it grows. That sum includes only as many idle connections as the smallest heap takes.
 *
 * <p>A holder always takes one item when it is empty, so the sizes allow for {@link #LARGEST_ENTRY_BYTES}. Rows that are marked as
 * estimates limit nothing, and record what was measured. The newest write stays in some holders until the next one replaces it.
 */
public enum MemoryShare {
    /** An estimate of the objects of classes, the framework and the libraries. */
    RUNTIME(Place.HEAP, mib(14), heap -> mib(14)),
    /** The key index, leases, users, the v2 store, and all data of the engine {@code memory}. NOSPACE is raised beyond it. */
    STATE(Place.HEAP, heap -> max(heap - mib(48), heap / 4) / 100 * 60),
    /** The newest events of the v2 store. They are part of {@link #STATE}. */
    V2_EVENTS(Place.WITHIN_OTHERS, heap -> min(mib(32), heap / 32)),
    /** The memory budget: requests in whichever queue they wait, responses, watchers and their unsent events. */
    CLIENTS(Place.HEAP, Kind.FOR_CLIENTS, mib(11), heap -> heap / 4),
    /** Idle client connections, which also borrow what {@link #STATE} leaves unused. */
    CONNECTIONS(Place.HEAP, Kind.FOR_CLIENTS, kib(3_584), heap -> heap / 8 * 3),
    /** The permissions of the users who have made requests. */
    PERMISSIONS(Place.HEAP, kib(256), heap -> heap / 64),
    /** The remembered results of checking v2 passwords. */
    V2_PASSWORDS(Place.HEAP, kib(125), heap -> kib(2_500)),
    /** The records that wait for the audit log's file. */
    AUDIT_RECORDS(Place.HEAP, Kind.QUEUE, kib(256), heap -> heap / 32),

    /** Entries from their proposal until they are applied, whether they are committed or not. */
    LOG(Place.HEAP, Kind.QUEUE, kib(3_584), heap -> heap / 6),
    /** Applied entries, for followers that are a little behind. */
    LOG_CACHE(Place.HEAP, kib(512), heap -> mib(8)),
    /** The checksums of the entries that are supplied from the WAL. */
    LOG_CHECKSUMS(Place.HEAP, kib(128), heap -> mib(2)),
    /** When entries were applied, for the continuous backup. */
    APPLY_TIMES(Place.HEAP, kib(256), heap -> mib(1)),
    /** What {@link #LOG_CACHE} grows to, with another bundle's WAL that cannot be read back, or while the member restarts in place. */
    HELD_LOG(Place.WITHIN_OTHERS, mib(2), heap -> heap / 8),
    /** The log that a starting member keeps of what it has read. Clients hold nothing yet. */
    REPLAY(Place.WITHIN_OTHERS, mib(3), heap -> min(mib(32), heap / 16) * 3 / 2),
    /** Messages of other members that wait for Raft's thread, and proposals of followers that wait for {@link #LOG}. */
    INBOX(Place.HEAP, Kind.QUEUE, kib(4_800), heap -> min(mib(128), heap / 8) + mib(16)),
    /** A reserve for the small messages of {@link #INBOX}: half of it for each of the two waits. */
    SMALL_MESSAGES(Place.HEAP, Kind.QUEUE, kib(256), heap -> mib(16)),
    /** An estimate of the buffer in which a message of another member is put together. */
    PEER_FRAME(Place.HEAP, kib(1_600), heap -> kib(1_600)),
    /**
     * The messages that wait for the connection to one member. It counts once: a follower sends entries only to its leader, and a
     * leader's messages hold the entries of {@link #LOG}, except for a follower that is behind.
     */
    PEER_QUEUE(Place.HEAP, Kind.QUEUE, kib(2_600), heap -> max(mib(64), min(mib(128), heap / 16))),
    /** The entries that a leader has sent to one follower without an answer. They are part of {@link #PEER_QUEUE}. */
    PEER_WINDOW(Place.WITHIN_OTHERS, mib(1), heap -> min(mib(64), heap / 32)),
    /** The parts of a snapshot that wait for the disk. */
    SNAPSHOT_PARTS(Place.HEAP, Kind.QUEUE, kib(256), heap -> min(mib(16), heap / 32)),

    /** Applied writes that the engine does not have yet. */
    BATCHES(Place.HEAP, Kind.QUEUE, mib(3), heap -> mib(32) + MemoryShare.LARGEST_ENTRY_BYTES),
    /** The batches that wait for a copy of the store. Further ones go to a file. */
    BATCHES_FOR_COPY(Place.HEAP, Kind.QUEUE, kib(256), heap -> mib(16)),
    /** The deleted keys of one transaction. */
    DELETIONS(Place.HEAP, kib(256), heap -> mib(4)),
    /** The events of the newest revisions. */
    RECENT_EVENTS(Place.HEAP, kib(256), heap -> mib(8)),
    /** The events that are being gathered for one response, before {@link #CLIENTS} is charged for them. */
    EVENT_BATCH(Place.HEAP, kib(1_600), heap -> mib(4)),
    /** One very large revision for a watcher. {@link #CLIENTS} is charged for it. */
    LARGE_REVISION(Place.WITHIN_OTHERS, heap -> min(mib(1_024), heap / 12)),
    /** An estimate of the lines that wait for a blocked log output. {@code lib.log}, which cannot use this table, limits them. */
    LOG_LINES(Place.HEAP, heap -> min(mib(2), heap / 256)),

    /** The pages that Xodus or MVStore caches. */
    ENGINE_CACHE(Place.HEAP, mib(1), heap -> mib(4)),
    /** The inner nodes of Xodus's tries. */
    XODUS_NODES(Place.XODUS, kib(256), heap -> min(mib(32), heap / 128)),
    /** The records that Xodus's cleaner moves in one transaction. */
    XODUS_CLEANING(Place.XODUS, Kind.QUEUE, mib(3), heap -> max(mib(12), heap / 12)),
    /** The pages that MVStore rewrites in one step, and their copy in its write buffer. */
    MVSTORE_REWRITING(Place.MVSTORE, Kind.QUEUE, mib(4), heap -> mib(32)),
    /** RocksDB's block cache, memtables and buffers. Its jar outlasts releases, so it has a copy of this formula. */
    ROCKSDB(Place.NATIVE, heap -> max(mib(16), min(mib(128), heap / 8))),
    /** An estimate of RocksDB's library, and of its copies of the batch that it writes. */
    ROCKSDB_WRITES(Place.NATIVE, mib(22), heap -> mib(36)),
    /** An estimate of the JVM's classes, compiled code, stacks and the C heap. */
    JVM(Place.NATIVE, mib(100), heap -> mib(140)),

    /** The newest values. The formulas of this row and the next two are of the direct memory. */
    RECENT_VALUES(Place.DIRECT, direct -> direct / 5),
    /** Older values that were read. */
    REREAD_VALUES(Place.DIRECT, direct -> direct / 16),
    /** The buffers of connections. The memory budget is never larger. */
    NETWORK(Place.DIRECT, direct -> direct / 3 * 2),
    /** An estimate of the buffers through which the WAL is written. */
    WAL_BUFFERS(Place.DIRECT, direct -> mib(2));

    /** Where a row's bytes are, which decides in which sums it counts. */
    public enum Place {
        HEAP,
        /** On the heap of a member with this engine. */
        XODUS,
        /** On the heap of a member with this engine. */
        MVSTORE,
        /** On the heap, and counted by other rows. */
        WITHIN_OTHERS,
        DIRECT,
        /** Outside the heap and the direct memory. */
        NATIVE
    }

    /** Between which heaps a row grows from its smallest size to its formula. */
    private enum Kind {
        /** It keeps its size while the member runs. It begins to grow only when the heap has room for it beside a full state. */
        FIXED(mib(128), LARGE_HEAP_BYTES),
        FOR_CLIENTS(SMALLEST_HEAP_BYTES, mib(92)),
        /** It empties by itself, so it can give heap back to the state. */
        QUEUE(SMALLEST_HEAP_BYTES, LARGE_HEAP_BYTES);

        private final long from;
        private final long to;

        Kind(long from, long to) {
            this.from = from;
            this.to = to;
        }
    }

    /** The heap of a member in a container of 256 MiB. */
    public static final long SMALLEST_HEAP_BYTES = 64L << 20;

    /** The default of {@code --max-request-bytes}. */
    public static final int LARGEST_ENTRY_BYTES = 3 << 19;

    /** From this heap on, all rows follow their formulas. A JVM reports a little less than the 512 MiB that it was given. */
    private static final long LARGE_HEAP_BYTES = 480L << 20;

    /** A proxy has no log and no store, so its clients keep their shares on a small heap too. */
    private static final boolean PROXY = Boolean.getBoolean("quoin.proxy");

    private static volatile ToLongFunction<MemoryShare> sizes = MemoryShare::ofThisMember;

    /** How far each queue may go from its least size to its greatest, from 0 to 1. */
    private static volatile double queuePart = 1;

    private final Place place;
    private final Kind kind;
    private final long smallest;

    @SuppressWarnings("ImmutableEnumChecker") // the formulas have no state
    private final LongUnaryOperator formula;

    /** A row that follows its formula at every size. */
    MemoryShare(Place place, LongUnaryOperator formula) {
        this(place, Kind.FIXED, 0, formula);
    }

    MemoryShare(Place place, long smallest, LongUnaryOperator formula) {
        this(place, Kind.FIXED, smallest, formula);
    }

    MemoryShare(Place place, Kind kind, long smallest, LongUnaryOperator formula) {
        this.place = place;
        this.kind = kind;
        this.smallest = smallest;
        this.formula = formula;
    }

    /** Called by the simulation through reflection. */
    static void takeFrom(ToLongFunction<MemoryShare> source) {
        sizes = source;
    }

    public Place place() {
        return place;
    }

    /** Returns this member's size of the row, which does not change while it runs. A queue's holder asks its {@link #limit} instead. */
    public long bytes() {
        return sizes.applyAsLong(this);
    }

    /** Returns the row's size for a heap, or for the direct memory if the row is there. */
    public long bytesOf(long memory) {
        if (smallest == 0 || memory >= kind.to || PROXY) {
            return formula.applyAsLong(memory);
        }
        long above = max(0, memory - kind.from);
        return smallest + (formula.applyAsLong(kind.to) - smallest) * above / (kind.to - kind.from);
    }

    /** Returns a queue's limit, which falls from {@link #bytes} while the state grows. Ask it for each item, from any thread. */
    public LongSupplier limit() {
        long greatest = bytes();
        long least = min(greatest, leastOf(MemberJvm.heapBytes()));
        return () -> between(least, greatest, queuePart);
    }

    /** Leaves the queues what a state of this size does not take. Only the member calls this. */
    public static void setStateBytes(long bytes) {
        queuePart = queuePartOf(MemberJvm.heapBytes(), bytes);
    }

    /** Returns what the row counts for in the sum of a heap, beside a state of a given size. */
    long bytesOf(long heap, long stateBytes) {
        return this == STATE ? stateBytes : between(leastOf(heap), greatestOf(heap), queuePartOf(heap, stateBytes));
    }

    private static double queuePartOf(long heap, long stateBytes) {
        long left = heap - stateBytes;
        long wanted = 0;
        for (MemoryShare share : values()) {
            if (share != STATE
                    && (share.place == Place.HEAP || share.place == Place.XODUS || share.place == Place.MVSTORE)) {
                left -= share.leastOf(heap);
                wanted += share.greatestOf(heap) - share.leastOf(heap);
            }
        }
        return wanted <= left ? 1 : max(0, left) / (double) max(1, wanted);
    }

    private long greatestOf(long heap) {
        return this == CONNECTIONS ? smallest : bytesOf(heap);
    }

    private long leastOf(long heap) {
        if (this == PEER_QUEUE) {
            // Raft takes its window once, and a queue below it would make the leader send entries again and again.
            return smallest - PEER_WINDOW.smallest + PEER_WINDOW.bytesOf(heap);
        }
        return kind == Kind.QUEUE ? smallest : greatestOf(heap);
    }

    private static long between(long least, long greatest, double part) {
        return least + (long) ((greatest - least) * part);
    }

    private long ofThisMember() {
        long heap = MemberJvm.heapBytes();
        // Without the JVM's option, direct memory may be as large as the heap.
        return bytesOf(place == Place.DIRECT ? MemberJvm.directBytes().orElse(heap) : heap);
    }

    private static long kib(long count) {
        return count << 10;
    }

    private static long mib(long count) {
        return count << 20;
    }
}
