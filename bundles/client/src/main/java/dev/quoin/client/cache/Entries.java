package dev.quoin.client.cache;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import dev.quoin.client.keys.KeyRange;
import dev.quoin.rpc.mvccpb.Event;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The keys of a range at one revision. The event loop changes them by whole revisions, and any thread may read them. */
public final class Entries {
    /** The most keys, and the most bytes of keys, values and their metadata, that a copy may have. */
    public record Limit(int keys, long bytes, String advice) {
        public static final Limit DEFAULT = new Limit(1_000_000, 256 << 20, "delete some");

        void check(KeyRange range, long keyCount, long byteCount) {
            if (keyCount > keys || byteCount > bytes) {
                String size = bytes % (1 << 20) == 0 ? (bytes >> 20) + " MiB" : bytes + " bytes";
                throw Status.RESOURCE_EXHAUSTED
                        .withDescription("the prefix " + KeyRange.quoted(range.start()) + " has more than " + keys
                                + " keys or " + size + "; " + advice)
                        .asRuntimeException();
            }
        }
    }

    static final Comparator<KeyValue> KEY_ORDER =
            Comparator.comparing(KeyValue::getKey, ByteString.unsignedLexicographicalComparator());

    final KeyRange range;
    final Limit limit;

    /** The keys that came and went before {@link #advance}, and whose events are still arriving. */
    private final Map<ByteString, KeyValue> shortLived = new HashMap<>();

    /** In the order of the last listing, which leaves little to sort. */
    private Map<ByteString, KeyValue> entries = new LinkedHashMap<>();

    private long bytes;
    private long revision;

    public Entries(KeyRange range, Limit limit) {
        this.range = range;
        this.limit = limit;
    }

    public synchronized @Nullable KeyValue get(ByteString key) {
        return entries.get(key);
    }

    public synchronized int size() {
        return entries.size();
    }

    /** Returns the revision, which is 0 before the first listing. */
    public synchronized long revision() {
        return revision;
    }

    public List<KeyValue> sorted() {
        List<KeyValue> copy;
        synchronized (this) {
            copy = new ArrayList<>(entries.values());
        }
        copy.sort(KEY_ORDER);
        return Collections.unmodifiableList(copy);
    }

    /** Takes a new listing, and returns how it differs. */
    List<Change> replace(Listing listing) {
        List<Change> changes = new ArrayList<>();
        entries.forEach((key, entry) -> {
            if (!listing.entries.containsKey(key)) {
                changes.add(new Change(key, entry, null, listing.revision, true));
            }
        });
        listing.entries.forEach((key, entry) -> {
            if (!Objects.equals(entry, entries.get(key))) {
                changes.add(new Change(key, entries.get(key), entry, entry.getModRevision(), true));
            }
        });
        shortLived.clear();
        synchronized (this) {
            entries = listing.entries;
            bytes = listing.bytes;
            revision = listing.revision;
        }
        return changes;
    }

    /** The store has the same keys at a later revision. */
    synchronized void advance(long later) {
        revision = Math.max(revision, later);
    }

    /** Applies the events of one revision. If they exceed the limit, it throws and changes nothing. */
    synchronized List<Change> apply(List<Event> events) {
        long at = events.get(0).getKv().getModRevision();
        List<Change> changes = new ArrayList<>(events.size());
        long total = bytes;
        for (Event event : events) {
            ByteString key = event.getKv().getKey();
            KeyValue current = event.getType() == Event.EventType.PUT ? event.getKv() : null;
            KeyValue previous = set(at > revision ? entries : shortLived, key, current);
            if (previous != null || current != null) {
                changes.add(new Change(key, previous, current, at, false));
            }
            total += Change.sizeOf(current) - Change.sizeOf(previous);
        }
        if (at > revision) {
            try {
                limit.check(range, entries.size(), total);
            } catch (StatusRuntimeException e) {
                Collections.reverse(changes);
                changes.forEach(change -> set(entries, change.key(), change.previous()));
                throw e;
            }
            bytes = total;
            revision = at;
        }
        return changes;
    }

    @CanIgnoreReturnValue
    private static @Nullable KeyValue set(Map<ByteString, KeyValue> map, ByteString key, @Nullable KeyValue entry) {
        return entry == null ? map.remove(key) : map.put(key, entry);
    }
}
