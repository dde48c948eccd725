package dev.quoin.client.lock;

import dev.quoin.client.reconcile.Reconciler;
import dev.quoin.client.reconcile.Store;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Status;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Lets brief requests wait for a lock's holder without a write. They share its reads and its watcher. A request joins the queue
 * when the lock is free, and also when it has changed hands, since a busy lock is never free.
 */
final class HolderWatch extends Reconciler {
    private final QueueKeys keys;
    private final LocalQueue queue;
    private final KeyWatch watch;

    /** The requests that need a read which began after their arrival. */
    private final Set<Acquisition> arrived = new LinkedHashSet<>();

    /** The requests that wait for {@link #holder}. */
    private final Set<Acquisition> waiting = new LinkedHashSet<>();

    private KeyValue holder = KeyValue.getDefaultInstance();

    private boolean mustRead;

    HolderWatch(Store store, QueueKeys keys, LocalQueue queue) {
        super(store);
        this.keys = keys;
        this.queue = queue;
        watch = new KeyWatch(store, deletedAt -> {
            mustRead = true;
            wake();
        });
    }

    boolean serves(Store view) {
        return store.isSameView(view);
    }

    void add(Acquisition request) {
        arrived.add(request);
        wake();
    }

    void remove(Acquisition request) {
        arrived.remove(request);
        waiting.remove(request);
        wake();
    }

    @Override
    protected void step() {
        if (arrived.isEmpty() && waiting.isEmpty()) {
            finish();
            return;
        }
        if (!waiting.isEmpty()) {
            watch.follow(holder.getKey(), 0);
        }
        if (mustRead || !arrived.isEmpty()) {
            mustRead = false;
            List<Acquisition> asking = List.copyOf(arrived);
            await(
                    store.callIdempotent(
                            KVGrpc.getRangeMethod(),
                            keys.first().toBuilder().setKeysOnly(true).build()),
                    response -> observe(response, asking),
                    this::retry);
        }
    }

    private void observe(RangeResponse response, List<Acquisition> asking) {
        resetBackoff();
        KeyValue first = response.getKvsCount() == 0 ? KeyValue.getDefaultInstance() : response.getKvs(0);
        long revision = response.getHeader().getRevision();
        if (first.getCreateRevision() != holder.getCreateRevision()) {
            watch.stop();
            waiting.forEach(queue::add);
            waiting.clear();
        }
        holder = first;
        for (Acquisition request : asking) {
            if (arrived.remove(request)) {
                boolean free = response.getKvsCount() == 0;
                request.looked(free && !queue.hasRequestAfter(revision));
                if (free) {
                    queue.add(request);
                } else {
                    waiting.add(request);
                }
            }
        }
    }

    private void retry(Status failure) {
        mustRead = true;
        if (isTemporary(failure)) {
            backOff(failure);
        } else {
            Stream.concat(waiting.stream(), arrived.stream()).toList().forEach(request -> request.refuse(failure));
        }
    }

    @Override
    protected void finished() {
        watch.stop();
        queue.remove(this);
    }
}
