package dev.quoin.client;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import dev.quoin.client.cache.LeaderObserver;
import dev.quoin.client.connection.Calls;
import dev.quoin.client.lock.QueueKeys;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A leader election. Candidates lead in the order in which they began to campaign. For a candidate that campaigns again by
 * itself, use {@link Client#leadership}.
 */
public final class Election {
    private final Client client;
    private final QueueKeys keys;

    Election(Client client, QueueKeys keys) {
        this.client = client;
        this.keys = keys;
    }

    /**
     * Enters the election, and returns a future that completes when this candidate becomes the leader. Cancelling the
     * future, or letting it time out, withdraws the candidate.
     *
     * @param lease the lease that identifies this candidate
     * @param value the value that observers see while this candidate leads
     */
    public CompletableFuture<Ownership> campaign(Lease lease, ByteString value) {
        return client.contend(keys, lease, requireNonNull(value));
    }

    /** Reads the current leader's key and value. The result is empty if there is no leader. */
    public CompletableFuture<Optional<KeyValue>> leader() {
        return Calls.map(
                client.range(keys.first()),
                response -> response.getKvsList().stream().findFirst());
    }

    /**
     * Reports the current leader, each later leader, and each value that a leader proclaims. {@link #observeLeader} also reports
     * that there is no leader.
     *
     * @return a future that fails if observing fails; cancel it to stop
     */
    public CompletableFuture<Void> observe(Consumer<KeyValue> listener) {
        return observeLeader(leader -> leader.ifPresent(listener));
    }

    /**
     * Reports the current leader and each change, with an empty value whenever there is no leader. It waits for a cluster that is
     * away, and continues through outages, compactions and restores.
     *
     * @return a future that fails if the server refuses or the listener throws; cancel it to stop
     */
    public CompletableFuture<Void> observeLeader(Consumer<Optional<KeyValue>> listener) {
        return LeaderObserver.start(client.store, keys.prefix(), listener);
    }
}
