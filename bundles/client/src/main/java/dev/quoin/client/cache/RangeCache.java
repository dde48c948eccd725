package dev.quoin.client.cache;

import dev.quoin.client.connection.Backoff;
import dev.quoin.client.connection.Calls;
import dev.quoin.client.connection.DelayedTask;
import dev.quoin.client.keys.KeyRange;
import dev.quoin.client.keys.Txns;
import dev.quoin.client.reconcile.Reconciler;
import dev.quoin.client.reconcile.Store;
import dev.quoin.client.watch.RevisionCheck;
import dev.quoin.client.watch.Watcher;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.mvccpb.Event;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Keeps {@link Entries} equal to the store by a listing and a watch. After each lost connection it lists again, because a store
 * that was restored meanwhile can have another history under the same revisions.
 */
public final class RangeCache extends Reconciler implements Watcher.Sink {
    /** Is called on the event loop, and must not block. */
    public interface Observer {
        /** Receives the changes of one revision, or the differences that a listing has found, which may be none. */
        void changed(List<Change> changes, boolean listed);

        /** The watch is running. */
        default void recovered() {}

        void failed(Status reason, boolean temporary);

        default void closed() {}
    }

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration EXHAUSTED_PAUSE_MAX = Duration.ofSeconds(30);
    private static final Duration COMPARE_PAUSE_MAX = Duration.ofSeconds(5);

    private final Entries entries;
    private final boolean replays;
    private final Observer observer;
    private final RevisionWaiters waiters = new RevisionWaiters();
    private final DelayedTask nextCheck;
    private final DelayedTask nextComparison;
    private final Backoff comparisons = new Backoff();
    private Listing listing;
    private @Nullable Watcher watcher;
    private long revisionAtLastLook;
    private volatile boolean following;

    /**
     * Creates a cache that is not started.
     *
     * @param replays whether to deliver each change that was made during an outage, and not only the difference
     */
    public RangeCache(Store store, Entries entries, boolean replays, Observer observer) {
        super(store);
        this.entries = entries;
        this.replays = replays;
        this.observer = observer;
        listing = new Listing(entries, 0);
        nextCheck = new DelayedTask(store.transport, this::wake);
        nextComparison = new DelayedTask(store.transport, this::wake);
    }

    /** Whether the watch is running. Any thread may call this and the next two methods. */
    public boolean isFollowing() {
        return following;
    }

    public void close() {
        following = false;
        submit(this::finish);
    }

    /** Returns a future that the executor completes when the entries have all changes up to a revision. */
    public CompletableFuture<Long> reached(long revision, Executor executor) {
        RevisionWaiters.Waiter waiter = waiters.new Waiter(revision, executor, store.transport.loop);
        store.transport.loop.execute(() -> {
            boolean first = waiters.add(waiter);
            if (isFinished()) {
                failWaitersAsClosed();
            } else if (following) {
                waiters.complete(entries.revision());
            }
            if (first && !waiters.isEmpty()) {
                comparisons.reset();
                nextComparison.cancel();
                scheduleComparison();
            }
        });
        return waiter.result;
    }

    @Override
    protected void step() {
        if (watcher == null) {
            readPage();
        } else if (!nextCheck.isScheduled()) {
            check(watcher);
        } else if (following && !waiters.isEmpty() && !nextComparison.isScheduled()) {
            if (entries.revision() == revisionAtLastLook) {
                compare(watcher);
            } else {
                comparisons.reset();
                scheduleComparison();
            }
        }
    }

    private CompletableFuture<RangeResponse> read(RangeRequest request) {
        return store.call(
                KVGrpc.getRangeMethod(),
                request,
                Calls.withTimeout(READ_TIMEOUT).withMaxInboundMessageSize(Listing.PAGE_BYTES_MAX));
    }

    private void readPage() {
        await(
                read(listing.nextRequest()),
                page -> {
                    try {
                        if (listing.add(page)) {
                            follow();
                        }
                    } catch (StatusRuntimeException tooLarge) {
                        failed(tooLarge.getStatus());
                    }
                },
                failure -> {
                    Status.Code code = failure.getCode();
                    if (code == Status.Code.OUT_OF_RANGE) {
                        // The revision has been compacted, or a restored store has not reached it.
                        listing = new Listing(entries, 0);
                        backOff(failure);
                    } else if (code == Status.Code.DEADLINE_EXCEEDED && listing.shrinkPages()) {
                        observer.failed(failure, true);
                    } else if (code == Status.Code.RESOURCE_EXHAUSTED && listing.shrinkPages()) {
                        backOff(failure);
                    } else {
                        failed(failure);
                    }
                });
    }

    private void follow() {
        List<Change> changes = entries.replace(listing);
        // One revision early, because etcd before 3.5.16 drops a deletion at the compacted revision without saying so.
        watcher = store.watchOnce(
                entries.range
                        .watch()
                        .setStartRevision(listing.revision)
                        .setFragment(true)
                        .build(),
                this);
        nextCheck.schedule(store.connection.settings.checkInterval.toNanos());
        observer.changed(changes, true);
    }

    @Override
    public void accept(WatchResponse response) {
        if (response.getCreated() && !response.getCanceled()) {
            following = true;
            observer.recovered();
            scheduleComparison();
        }
        List<Event> events = response.getEventsList();
        int from = 0;
        for (int i = 0; i < events.size(); i++) {
            long revision = events.get(i).getKv().getModRevision();
            if (i + 1 == events.size() || events.get(i + 1).getKv().getModRevision() != revision) {
                if (revision > listing.revision) {
                    observer.changed(entries.apply(events.subList(from, i + 1)), false);
                }
                from = i + 1;
            }
        }
        if (following) {
            waiters.complete(entries.revision());
        }
    }

    /** A watch stays open and silent on a member that is cut off, and on a proxy whose cluster was restored. */
    private void check(Watcher checked) {
        long known = entries.revision();
        await(
                read(KeyRange.revisionProbe(entries.range.start())),
                response -> {
                    nextCheck.schedule(store.connection.settings.checkInterval.toNanos());
                    resetBackoff();
                    if (checked.equals(watcher) && response.getHeader().getRevision() < known) {
                        failed(RevisionCheck.wentBackwards(
                                known, response.getHeader().getRevision()));
                    }
                },
                failure -> {
                    nextCheck.schedule(store.connection.settings.checkInterval.toNanos());
                    // Neither a rate limit nor a read that waits behind the client's other calls says anything about
                    // the watch.
                    boolean busy = failure.getCode() == Status.Code.RESOURCE_EXHAUSTED
                            || (failure.getCode() == Status.Code.DEADLINE_EXCEEDED
                                    && store.connection.endpoints.haveServedWithin(READ_TIMEOUT.dividedBy(2)));
                    if (checked.equals(watcher) && !busy) {
                        failed(failure);
                    }
                });
    }

    private void scheduleComparison() {
        revisionAtLastLook = entries.revision();
        if (!waiters.isEmpty()) {
            nextComparison.schedule(comparisons.nextNanos(COMPARE_PAUSE_MAX));
        }
    }

    /**
     * A write outside the range brings no event, and older servers send progress notifications ahead of events. But the entries
     * are current if the store has as many keys, and none that is newer.
     */
    private void compare(Watcher compared) {
        long known = entries.revision();
        Compare noneNewer = Txns.modifiedAt(entries.range.start(), known + 1).toBuilder()
                .setRangeEnd(entries.range.end())
                .setResult(Compare.CompareResult.LESS)
                .build();
        TxnRequest txn = Txns.when(noneNewer, Txns.read(entries.range.read().setCountOnly(true)));
        await(
                store.callIdempotent(KVGrpc.getTxnMethod(), txn),
                response -> {
                    if (compared.equals(watcher)
                            && known == entries.revision()
                            && response.getSucceeded()
                            && response.getResponses(0).getResponseRange().getCount() == entries.size()) {
                        entries.advance(response.getHeader().getRevision());
                        waiters.complete(entries.revision());
                    }
                    scheduleComparison();
                },
                failure -> scheduleComparison());
    }

    @Override
    public void failed(Status reason) {
        stopWatching();
        Status.Code code = reason.getCode();
        boolean historyLost = code == Status.Code.OUT_OF_RANGE || code == Status.Code.ABORTED;
        boolean exhausted = code == Status.Code.RESOURCE_EXHAUSTED;
        boolean temporary = historyLost || isTemporary(reason);
        listing = new Listing(entries, replays && !historyLost && !exhausted ? entries.revision() : 0);
        // Each attempt on a range that is too large can make a member read all of it.
        backOff(exhausted ? EXHAUSTED_PAUSE_MAX : Backoff.longestAfter(reason));
        observer.failed(reason, temporary);
        if (!temporary) {
            waiters.fail(reason);
        }
    }

    private void stopWatching() {
        following = false;
        nextCheck.cancel();
        nextComparison.cancel();
        if (watcher != null) {
            watcher.close();
            watcher = null;
        }
    }

    private void failWaitersAsClosed() {
        waiters.fail(Status.CANCELLED.withDescription("the cache is closed"));
    }

    @Override
    protected void finished() {
        stopWatching();
        failWaitersAsClosed();
        observer.closed();
    }
}
