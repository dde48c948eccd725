package dev.quoin.client;

import com.google.protobuf.ByteString;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.mvccpb.Event;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Status;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A leader election. Candidates lead in the order in which they began to campaign. */
public final class Election {
    private final Client client;
    private final ByteString prefix;

    Election(Client client, ByteString prefix) {
        this.client = client;
        this.prefix = prefix;
    }

    /**
     * Enters the election, and returns a future that completes when this candidate becomes the leader. Cancelling the
     * future withdraws the candidate.
     *
     * @param lease the lease that identifies this candidate
     * @param value the value that observers see while this candidate leads
     */
    public CompletableFuture<Ownership> campaign(Lease lease, ByteString value) {
        return Contender.enqueue(client, prefix, lease, value);
    }

    /** Reads the current leader's key and value. The result is empty if there is no leader. */
    public CompletableFuture<Optional<KeyValue>> leader() {
        return Calls.map(
                client.range(candidates().setLimit(1).build()),
                response -> response.getKvsList().stream().findFirst());
    }

    /**
     * Reports the current leader, each later leader, and each value that a leader proclaims.
     *
     * @return a future that fails if observing fails; cancel it to stop
     */
    public CompletableFuture<Void> observe(Consumer<KeyValue> listener) {
        Observer observer = new Observer(listener);
        observer.load();
        return observer.done;
    }

    private RangeRequest.Builder candidates() {
        return Keys.rangeOfPrefix(prefix)
                .setSortTarget(RangeRequest.SortTarget.CREATE)
                .setSortOrder(RangeRequest.SortOrder.ASCEND);
    }

    /** Mirrors the candidates, in order of creation. */
    private final class Observer {
        private final Consumer<KeyValue> listener;
        private final CompletableFuture<Void> done = new CompletableFuture<>();
        private final Map<ByteString, KeyValue> queue = new LinkedHashMap<>();
        private @Nullable KeyValue reported;

        Observer(Consumer<KeyValue> listener) {
            this.listener = listener;
        }

        void load() {
            if (done.isDone()) {
                return;
            }
            Calls.onDone(client.range(candidates().build()).thenAccept(this::follow), (ignored, failure) -> {
                if (failure != null && reported != null && RetryPolicy.blamesEndpoint(Status.fromThrowable(failure))) {
                    // A reload after a compaction waits for the cluster, as the watch did.
                    client.later(this::load);
                } else if (failure != null) {
                    done.completeExceptionally(failure);
                }
            });
        }

        private void follow(RangeResponse candidates) {
            queue.clear();
            candidates.getKvsList().forEach(entry -> queue.put(entry.getKey(), entry));
            report();
            long next = candidates.getHeader().getRevision() + 1;
            Watch watch = client.watch(
                    Keys.watchOfPrefix(prefix).setStartRevision(next).build(), this::apply);
            Calls.onDone(done, (ignored, failure) -> watch.close());
            Calls.onDone(watch.done(), (ignored, failure) -> {
                if (failure == null) {
                    done.complete(null);
                } else if (Status.fromThrowable(failure).getCode() == Status.Code.OUT_OF_RANGE) {
                    load();
                } else {
                    done.completeExceptionally(failure);
                }
            });
        }

        private void apply(WatchResponse response) {
            List<Event> events = response.getEventsList();
            for (int i = 0; i < events.size(); i++) {
                KeyValue entry = events.get(i).getKv();
                if (events.get(i).getType() == Event.EventType.PUT) {
                    queue.put(entry.getKey(), entry);
                } else {
                    queue.remove(entry.getKey());
                }
                if (i + 1 == events.size() || events.get(i + 1).getKv().getModRevision() != entry.getModRevision()) {
                    report();
                }
            }
        }

        private void report() {
            KeyValue leader = queue.isEmpty() ? null : queue.values().iterator().next();
            if (leader != null && !Objects.equals(leader, reported) && !done.isDone()) {
                reported = leader;
                listener.accept(leader);
            }
        }
    }
}
