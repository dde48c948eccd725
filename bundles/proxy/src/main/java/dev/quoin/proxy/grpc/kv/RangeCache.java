package dev.quoin.proxy.grpc.kv;

import com.google.protobuf.ByteString;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.metrics.Meters;
import dev.quoin.proxy.grpc.call.Futures;
import dev.quoin.proxy.grpc.call.Identity;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Responses to serializable ranges, by caller and request, least recently used first out.
 *
 * <p>A read reserves its entry before it is sent and fills it afterwards. A write that ends in between removes the
 * reservation, so a response from before the write is never stored after it.
 *
 * <p>The cache may take an eighth of the memory budget. A write of a lock or an election invalidates it too.
 *
 * <p>An entry lasts for 10 s. While it is in use, the cluster is asked again and again whether its caller may read it.
 */
public final class RangeCache {
    static final int ENTRIES_MAX = 2048;

    /** The objects of an entry, or of a key-value in it. */
    private static final int OBJECT_BYTES = 200;
    /** Bounds how long a change that did not pass this proxy can go unnoticed. */
    static final long AGE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    /** Bounds how long a withdrawn right can go unnoticed, and so how often the cluster is asked about one entry. */
    static final long PERMISSION_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    /** How long readers wait for that answer. */
    private static final long ANSWER_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private static final CompletableFuture<Boolean> YES = CompletableFuture.completedFuture(true);

    record Key(Identity identity, RangeRequest request) {}

    static final class Entry {
        private final Key key;
        private final long reserved;
        private @Nullable RangeResponse response;
        private long bytes;

        /** The cluster's answer to the last question whether the caller may read the range, and when that was asked. */
        private CompletableFuture<Boolean> permitted = YES;

        private long asked;

        private Entry(Key key, long reserved) {
            this.key = key;
            this.reserved = reserved;
            this.asked = reserved;
        }
    }

    private final LongSupplier clock;
    private final LinkedHashMap<Key, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
    private final NavigableMap<ByteString, Set<Entry>> singles = new TreeMap<>(KeyRange.ORDER);
    private final Set<Entry> ranges = new HashSet<>();
    private final LongAdder hits = new LongAdder();
    private final LongAdder misses = new LongAdder();
    private final Charge memory;

    /** @param memory closed by the caller */
    public RangeCache(Meters meters, LongSupplier clock, Charge memory) {
        this.memory = memory;
        this.clock = clock;
        meters.gauge("etcd_grpc_proxy_cache_keys_total", "Ranges in the cache.", this::size);
        meters.gauge("etcd_grpc_proxy_cache_hits_total", "Serializable ranges answered from the cache.", hits::sum);
        meters.gauge("etcd_grpc_proxy_cache_misses_total", "Serializable ranges sent to the cluster.", misses::sum);
    }

    synchronized int size() {
        return entries.size();
    }

    /** The stored response, unless it is too old or from before the given revision. */
    synchronized @Nullable RangeResponse get(Key key, long revisionMin) {
        Entry entry = entries.get(key);
        if (entry != null && entry.response != null) {
            if (clock.getAsLong() - entry.reserved < AGE_NANOS_MAX
                    && entry.response.getHeader().getRevision() >= revisionMin) {
                hits.increment();
                return entry.response;
            }
            remove(entry);
        }
        misses.increment();
        return null;
    }

    /**
     * Whether an entry may still be served to its caller. If the last answer is too old, the cluster is asked once for all who wait,
     * and an entry that it refuses is dropped. A cluster that cannot answer has withdrawn nothing that this proxy could know of.
     *
     * @param ask fails unless the caller may read the range; no client must be able to cancel it
     */
    CompletableFuture<Boolean> confirm(Key key, Supplier<CompletableFuture<?>> ask) {
        Entry entry;
        boolean asks;
        CompletableFuture<Boolean> answer;
        long nanosLeft;
        synchronized (this) {
            entry = entries.get(key);
            if (entry == null) {
                return CompletableFuture.completedFuture(false);
            }
            long now = clock.getAsLong();
            asks = entry.permitted.isDone() && now - entry.asked >= PERMISSION_NANOS_MAX;
            if (asks) {
                entry.asked = now;
                entry.permitted = new CompletableFuture<>();
            }
            answer = entry.permitted;
            nanosLeft = entry.asked + ANSWER_NANOS_MAX - now;
        }
        if (asks) {
            Futures.onDone(ask.get(), (response, failure) -> {
                boolean refused =
                        failure != null && Status.fromThrowable(failure).getCode() != Status.Code.UNAVAILABLE;
                answer.complete(keepIf(entry, !refused));
            });
        }
        return answer.isDone() ? answer : answer.copy().completeOnTimeout(true, nanosLeft, TimeUnit.NANOSECONDS);
    }

    /** Returns whether the entry is still there. */
    private synchronized boolean keepIf(Entry entry, boolean permitted) {
        boolean present = entry.equals(entries.get(entry.key));
        if (present && !permitted) {
            remove(entry);
        }
        return present && permitted;
    }

    synchronized Entry reserve(Key key) {
        Entry entry = entries.get(key);
        if (entry == null) {
            entry = new Entry(key, clock.getAsLong());
            entries.put(key, entry);
            if (key.request().getRangeEnd().isEmpty()) {
                singles.computeIfAbsent(key.request().getKey(), single -> new HashSet<>())
                        .add(entry);
            } else {
                ranges.add(entry);
            }
            charge(
                    entry,
                    OBJECT_BYTES
                            + key.request().getSerializedSize()
                            + key.identity().token().length()
                            + key.identity().authorization().length());
        }
        return entry;
    }

    /** Stores the response of a reservation; null if the read failed. */
    synchronized void fill(Entry entry, @Nullable RangeResponse response) {
        if (!entry.equals(entries.get(entry.key)) || entry.response != null) {
            return;
        }
        long bytes = response == null ? 0 : response.getSerializedSize() + (long) OBJECT_BYTES * response.getKvsCount();
        if (response == null || bytes > memory.budget().cacheBytesMax() / 4) {
            remove(entry);
        } else {
            entry.response = response;
            charge(entry, bytes);
        }
    }

    private void charge(Entry entry, long more) {
        entry.bytes += more;
        memory.add(more);
        while (entries.size() > ENTRIES_MAX || memory.bytes() > memory.budget().cacheBytesMax()) {
            remove(entries.values().iterator().next());
        }
    }

    /** Drops an entry that a newer read has shown to be out of date. */
    synchronized void revalidate(Key key, RangeResponse newer) {
        Entry entry = entries.get(key);
        if (entry != null
                && (entry.response == null
                        || entry.response.getCount() != newer.getCount()
                        || !entry.response.getKvsList().equals(newer.getKvsList()))) {
            remove(entry);
        }
    }

    synchronized void invalidate(KeyRange written) {
        if (entries.isEmpty()) {
            return;
        }
        List<Entry> stale = new ArrayList<>();
        written.within(singles).values().forEach(stale::addAll);
        for (Entry entry : ranges) {
            if (written.overlaps(KeyRange.of(entry.key.request()))) {
                stale.add(entry);
            }
        }
        stale.forEach(this::remove);
    }

    synchronized void clear() {
        entries.clear();
        singles.clear();
        ranges.clear();
        memory.set(0);
    }

    private void remove(Entry entry) {
        entries.remove(entry.key);
        memory.add(-entry.bytes);
        if (!ranges.remove(entry)) {
            singles.computeIfPresent(
                    entry.key.request().getKey(), (key, same) -> same.remove(entry) && same.isEmpty() ? null : same);
        }
    }
}
