package dev.quoin.proxy.grpc.watch;

import com.google.protobuf.ByteString;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.api.metrics.Counter;
import dev.quoin.api.metrics.Meters;
import dev.quoin.calls.stream.Pace;
import dev.quoin.client.Client;
import dev.quoin.proxy.grpc.call.Backend;
import dev.quoin.proxy.grpc.call.Identity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Finds or starts the feed for a watcher, and merges feeds that have reached the same revision. */
final class Feeds {
    record Key(Identity identity, ByteString key, ByteString end) {}

    final Pace pace = new Pace(System::nanoTime);
    /** The charge for the events that feeds hold during their pauses. */
    final Charge heldMemory = MemoryBudget.PROCESS.account().open(Charge.Kind.REQUEST);

    private final Client cluster;
    private final ScheduledExecutorService loop;
    private final Map<Identity, Upstream> upstreams = new LinkedHashMap<>();
    private final StallCheck stalls;
    private final Map<Key, List<Feed>> byKey = new HashMap<>();
    private final Counter coalescedEvents;
    /** Watchers minus feeds. */
    private final AtomicInteger coalescedWatchers = new AtomicInteger();

    Feeds(Client cluster, ScheduledExecutorService loop, Meters meters, Backend probes, Duration checkInterval) {
        this.cluster = cluster;
        this.loop = loop;
        stalls = new StallCheck(probes, loop, checkInterval, upstreams.values());
        coalescedEvents = meters.counter(
                "etcd_grpc_proxy_events_coalescing_total", "Watch responses that the cluster did not have to send.");
        meters.gauge(
                "etcd_grpc_proxy_watchers_coalescing_total",
                "Watchers that share another's watch.",
                coalescedWatchers::get);
    }

    void later(Runnable task) {
        loop.execute(task);
    }

    void after(long millis, Runnable task) {
        var unused = loop.schedule(task, millis, TimeUnit.MILLISECONDS);
    }

    /** Where a watch from "now" starts: after the given revision, or after a newer one that a feed has already delivered. */
    long now(Key key, long revision) {
        long next = revision + 1;
        for (Feed feed : byKey.getOrDefault(key, List.of())) {
            if (feed.joinable && feed.next <= feed.revision + 1) {
                next = Math.max(next, feed.next);
            }
        }
        return next;
    }

    /** Joins the most advanced feed that has not passed the watcher's next revision. */
    void attach(Watcher watcher) {
        List<Feed> feeds = byKey.computeIfAbsent(watcher.key, key -> new ArrayList<>());
        Feed best = null;
        for (Feed feed : feeds) {
            if (feed.joinable && feed.next <= watcher.next && (best == null || feed.next > best.next)) {
                best = feed;
            }
        }
        if (best == null) {
            Upstream upstream = upstreams.computeIfAbsent(
                    watcher.key.identity(), identity -> new Upstream(cluster, loop, identity));
            best = new Feed(this, upstream, watcher.key, watcher.next);
            upstream.add(best);
            stalls.start();
            feeds.add(best);
            coalescedWatchers.decrementAndGet();
        }
        add(best, watcher);
    }

    private void add(Feed feed, Watcher watcher) {
        feed.watchers.add(watcher);
        watcher.feed = feed;
        coalescedWatchers.incrementAndGet();
    }

    void detach(Watcher watcher) {
        Feed feed = watcher.feed;
        if (feed == null) {
            return;
        }
        watcher.feed = null;
        feed.watchers.remove(watcher);
        coalescedWatchers.decrementAndGet();
        if (feed.watchers.isEmpty()) {
            feed.close();
            upstreams.computeIfPresent(
                    feed.key.identity(), (identity, upstream) -> upstream.isEmpty() ? null : upstream);
            coalescedWatchers.incrementAndGet();
            byKey.computeIfPresent(feed.key, (key, feeds) -> feeds.remove(feed) && feeds.isEmpty() ? null : feeds);
        }
    }

    void advanced(Feed feed, int receivers) {
        coalescedEvents.add(receivers - 1);
        if (feed.watchers.isEmpty()) {
            return;
        }
        for (Feed other : byKey.getOrDefault(feed.key, List.of())) {
            if (!other.equals(feed) && other.joinable && other.next == feed.next) {
                boolean smaller = feed.watchers.size() <= other.watchers.size();
                merge(smaller ? feed : other, smaller ? other : feed);
                return;
            }
        }
    }

    private void merge(Feed from, Feed into) {
        for (Watcher watcher : List.copyOf(from.watchers)) {
            detach(watcher);
            add(into, watcher);
        }
    }
}
