package dev.quoin.mvcc.values;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Records in a ring of direct buffers. Each slab is allocated when it is first needed, filled, and overwritten as a whole
 * when its turn comes again; no record is ever freed singly. {@link #shrinkTo} releases the oldest slabs earlier.
 *
 * <p>An address counts all bytes ever written, so that it is never used twice. {@link #floor} is the lowest address whose
 * bytes are still there: it is raised before a slab is overwritten, and a reader looks at it again after it has copied. A
 * table of addresses, indexed by a hash of the revision, says where a record may be; the record's own header says whether it
 * is the one. One thread writes (or several under one lock), any thread reads.
 *
 * <pre>
 * record   length:4 (with flags in the two top bits)  sub:4  main:8  bytes  padding to 8
 * </pre>
 */
public final class ValueRing {

    private static final VarHandle SLOT = MethodHandles.arrayElementVarHandle(long[].class);

    private static final int HEADER_BYTES = 16;
    private static final int TOMBSTONE = 1 << 31;
    private static final int LAST = 1 << 30;
    private static final int LENGTH_MASK = LAST - 1;

    /** The ring has one slot for this many bytes of its bound: records are rarely smaller. */
    private static final int BYTES_PER_SLOT = 256;

    private final int slabBytes;
    private final @Nullable ByteBuffer[] slabs;
    private final IntFunction<ByteBuffer> allocator;
    private final long[] slots;

    /** Only the collector frees a direct buffer. Until then it is used again, so that the ring never exceeds its capacity. */
    private final Queue<WeakReference<ByteBuffer>> released = new ArrayDeque<>();

    /** The address of the next record. It starts above 0, because 0 marks an empty slot in the table. */
    private long tail = Long.BYTES;

    private long lastRecord;

    /** Number of slabs that may be allocated. It is lowered when the process runs out of direct memory. */
    private int slabsUsable;

    /** The number of slabs from the floor to the tail. Guarded by this. */
    private int slabsHeld;

    private volatile long floor;

    /**
     * A copy of a record.
     *
     * @param bytes the encoded key-value
     * @param tombstone whether it is a deletion
     * @param last whether it is the last change of its transaction; known only for records that were {@link #seal
     *     sealed}
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Copy(byte[] bytes, boolean tombstone, boolean last) {}

    /**
     * @param slabBytes size of a slab, a multiple of 8; longer records are not taken
     * @param slabCount number of slabs, at least 2
     */
    public ValueRing(int slabBytes, int slabCount) {
        this(slabBytes, slabCount, ByteBuffer::allocateDirect);
    }

    ValueRing(int slabBytes, int slabCount, IntFunction<ByteBuffer> allocator) {
        if (slabBytes % Long.BYTES != 0 || slabBytes < 1024 || slabCount < 2) {
            throw new IllegalArgumentException("slabs: " + slabCount + " of " + slabBytes + " bytes");
        }
        this.slabBytes = slabBytes;
        this.slabs = new @Nullable ByteBuffer[slabCount];
        this.slabsUsable = slabCount;
        this.allocator = allocator;
        long slotCount = Math.max(1024, (long) slabBytes * slabCount / BYTES_PER_SLOT);
        this.slots = new long[Integer.highestOneBit((int) Math.min(slotCount, 1 << 24))];
    }

    /** Takes a record, unless it is too long for a slab. */
    public void append(long main, int sub, boolean tombstone, byte[] record) {
        int needed = HEADER_BYTES + ((record.length + Long.BYTES - 1) & -Long.BYTES);
        if (needed > slabBytes) {
            return;
        }
        int offset = (int) (tail % slabBytes);
        if (offset + needed > slabBytes) {
            tail += slabBytes - offset;
            offset = 0;
        }
        ByteBuffer slab = slabs[slabIndex(tail)];
        if (offset == 0 || slab == null) {
            slab = enter();
            if (slab == null) {
                return;
            }
        }
        slab.putInt(offset, record.length | (tombstone ? TOMBSTONE : 0));
        slab.putInt(offset + 4, sub);
        slab.putLong(offset + 8, main);
        slab.put(offset + HEADER_BYTES, record);
        SLOT.setRelease(slots, slot(main, sub), tail);
        lastRecord = tail;
        tail += needed;
    }

    /** Marks the record appended last as the end of its transaction; before its revision is published. */
    public void seal(long main, int sub) {
        if (lastRecord < floor || lastRecord == 0) {
            return;
        }
        ByteBuffer slab = slabs[slabIndex(lastRecord)];
        int offset = (int) (lastRecord % slabBytes);
        if (slab != null && slab.getLong(offset + 8) == main && slab.getInt(offset + 4) == sub) {
            slab.putInt(offset, slab.getInt(offset) | LAST);
        }
    }

    /** A copy of a record, or null where it is not (or no longer) here. */
    public @Nullable Copy read(long main, int sub) {
        long address = (long) SLOT.getAcquire(slots, slot(main, sub));
        if (address == 0 || address < floor) {
            return null;
        }
        ByteBuffer slab = slabs[slabIndex(address)];
        int offset = (int) (address % slabBytes);
        if (slab == null || slab.getLong(offset + 8) != main || slab.getInt(offset + 4) != sub) {
            return null;
        }
        int head = slab.getInt(offset);
        int length = head & LENGTH_MASK;
        if (offset + HEADER_BYTES + length > slabBytes) {
            return null;
        }
        byte[] bytes = new byte[length];
        slab.get(offset + HEADER_BYTES, bytes);
        VarHandle.acquireFence();
        return address < floor ? null : new Copy(bytes, (head & TOMBSTONE) != 0, (head & LAST) != 0);
    }

    /** Returns the most direct memory that the ring takes. */
    public long capacityBytes() {
        return (long) slabBytes * slabs.length;
    }

    /** Bytes of direct memory in use. */
    public synchronized long allocatedBytes() {
        return (long) slabsHeld * slabBytes;
    }

    /** Releases the slabs that hold none of the newest {@code bytes}, but not the one that is being filled. Any thread. */
    public synchronized void shrinkTo(long bytes) {
        while (slabsHeld > 1 && (long) (slabsHeld - 2) * slabBytes >= bytes) {
            released.add(new WeakReference<>(removeOldest()));
        }
    }

    private int slabIndex(long address) {
        return (int) (address / slabBytes % slabs.length);
    }

    /**
     * Returns a slab for the tail, which has reached a new one: an additional slab if there is memory for it, and otherwise the
     * oldest. Returns null if no slab could be allocated at all.
     */
    private synchronized @Nullable ByteBuffer enter() {
        ByteBuffer slab = slabsHeld < slabsUsable ? allocate() : null;
        if (slab == null) {
            if (slabsHeld == 0) {
                return null;
            }
            slab = removeOldest();
        }
        if (slabsHeld == 0) {
            floor = tail - tail % slabBytes;
        }
        slabs[slabIndex(tail)] = slab;
        slabsHeld++;
        return slab;
    }

    private ByteBuffer removeOldest() {
        long oldest = floor;
        floor = oldest + slabBytes;
        // What is written from here on must not be seen by a reader that still sees the old floor after its copy.
        VarHandle.fullFence();
        ByteBuffer slab = Objects.requireNonNull(slabs[slabIndex(oldest)]);
        slabs[slabIndex(oldest)] = null;
        slabsHeld--;
        return slab;
    }

    private @Nullable ByteBuffer allocate() {
        while (!released.isEmpty()) {
            ByteBuffer slab = released.remove().get();
            if (slab != null) {
                return slab;
            }
        }
        try {
            return allocator.apply(slabBytes);
        } catch (OutOfMemoryError e) {
            // Direct memory has a bound of its own; a cache must not end the process over it. Trying again is slow.
            slabsUsable = slabsHeld;
            return null;
        }
    }

    private int slot(long main, int sub) {
        return (int) (main + sub * 0x9E3779B9L) & (slots.length - 1);
    }
}
