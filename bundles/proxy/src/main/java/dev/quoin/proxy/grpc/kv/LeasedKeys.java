package dev.quoin.proxy.grpc.kv;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import dev.quoin.api.memory.Charge;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The keys that this proxy holds read leases on, with their values. A value is stored only if no write of the key through
 * this proxy overlapped the read, and is dropped when one begins.
 *
 * <p>The keys may take an eighth of the memory budget. Beyond 10,000 of them, reads of further keys go to the cluster.
 */
final class LeasedKeys {
    private static final int KEYS_MAX = 10_000;
    private static final int ENTRY_BYTES = 128;
    /** After a revocation the key is left alone for this long, so that the writer gets its turn. */
    private static final long BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final class Entry {
        /** The create revision of the leasing key; 0 while the lease is not held. */
        long revision;

        long version;
        long retryAt;
        boolean acquiring;

        @Nullable
        RangeResponse value;
    }

    /** A read in progress. {@code acquire} says whether it has to take the lease first. */
    static final class Ticket {
        final boolean acquire;
        private final Entry entry;
        private final long version;

        private Ticket(Entry entry, boolean acquire) {
            this.entry = entry;
            this.acquire = acquire;
            version = entry.version;
        }
    }

    private final NavigableMap<ByteString, Entry> entries = new TreeMap<>(KeyRange.ORDER);
    private final List<List<KeyRange>> writes = new ArrayList<>();
    private final Charge memory;
    private long nextSweep = System.nanoTime();

    LeasedKeys(Charge memory) {
        this.memory = memory;
    }

    private boolean isFull() {
        return memory.bytes() >= memory.budget().cacheBytesMax();
    }

    synchronized @Nullable RangeResponse value(ByteString key) {
        Entry entry = entries.get(key);
        return entry == null ? null : entry.value;
    }

    synchronized long revision(ByteString key) {
        Entry entry = entries.get(key);
        return entry == null ? 0 : entry.revision;
    }

    /** Null if the read should go to the cluster without leasing. */
    synchronized @Nullable Ticket beginRead(ByteString key) {
        long now = System.nanoTime();
        Entry entry = entries.get(key);
        if (entry == null) {
            if (!hasRoom(now)) {
                return null;
            }
            entry = new Entry();
            entry.retryAt = now;
            entries.put(key, entry);
            memory.add(ENTRY_BYTES + key.size());
        }
        if (entry.revision == 0 && (entry.acquiring || now - entry.retryAt < 0)) {
            return null;
        }
        entry.acquiring = entry.revision == 0;
        return new Ticket(entry, entry.acquiring);
    }

    private boolean hasRoom(long now) {
        if ((entries.size() >= KEYS_MAX || isFull()) && now - nextSweep >= 0) {
            nextSweep = now + BACKOFF_NANOS;
            for (ByteString key : List.copyOf(entries.keySet())) {
                Entry entry = requireNonNull(entries.get(key));
                if (entry.revision == 0 && !entry.acquiring && now - entry.retryAt >= 0) {
                    entries.remove(key);
                    memory.add(-ENTRY_BYTES - key.size());
                }
            }
        }
        return entries.size() < KEYS_MAX && !isFull();
    }

    /**
     * @param acquired the revision at which the read took the lease, or 0
     * @param value null if the read failed
     */
    synchronized void endRead(ByteString key, Ticket ticket, long acquired, @Nullable RangeResponse value) {
        Entry entry = ticket.entry;
        if (!entry.equals(entries.get(key))) {
            return;
        }
        if (ticket.acquire) {
            entry.acquiring = false;
            entry.revision = acquired;
            entry.retryAt = System.nanoTime() + BACKOFF_NANOS;
        }
        boolean undisturbed = entry.version == ticket.version
                && writes.stream().flatMap(List::stream).noneMatch(range -> range.contains(key));
        // A key with a lease of its own can expire without a write.
        if (value != null
                && entry.revision != 0
                && entry.value == null
                && undisturbed
                && !isFull()
                && value.getKvsList().stream().allMatch(stored -> stored.getLease() == 0)) {
            entry.value = value;
            memory.add(value.getSerializedSize());
        }
    }

    synchronized void beginWrite(List<KeyRange> written) {
        writes.add(written);
        written.forEach(range -> range.within(entries).values().forEach(this::dropValue));
    }

    synchronized void endWrite(List<KeyRange> written) {
        writes.remove(written);
        written.forEach(range -> range.within(entries).values().forEach(this::dropValue));
    }

    private void dropValue(Entry entry) {
        entry.version++;
        memory.add(entry.value == null ? 0 : -entry.value.getSerializedSize());
        entry.value = null;
    }

    /** Forgets the leases in a range, also those being acquired. Returns the revisions of those that were held. */
    @CanIgnoreReturnValue
    synchronized Map<ByteString, Long> release(KeyRange range) {
        Map<ByteString, Long> held = new HashMap<>();
        for (Map.Entry<ByteString, Entry> slot : range.within(entries).entrySet()) {
            dropValue(slot.getValue());
            if (slot.getValue().revision != 0) {
                held.put(slot.getKey(), slot.getValue().revision);
            }
            Entry idle = new Entry();
            idle.retryAt = System.nanoTime() + BACKOFF_NANOS;
            slot.setValue(idle);
        }
        return held;
    }
}
