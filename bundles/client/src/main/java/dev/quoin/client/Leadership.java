package dev.quoin.client;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import dev.quoin.client.connection.Calls;
import dev.quoin.client.connection.Transport;
import dev.quoin.client.lease.Leases;
import dev.quoin.client.lock.Candidacy;
import dev.quoin.client.lock.QueueKeys;
import dev.quoin.client.reconcile.Failures;
import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A candidate that stays in an election until it or its client is closed, from {@link Client#leadership}. It campaigns again
 * after each loss. A leader that cannot renew its lease steps down when a quarter of the TTL is left. Thread-safe.
 *
 * <p>The callbacks run on threads of the client's own, and may block.
 */
public final class Leadership implements AutoCloseable {
    private final Client client;
    private final Candidacy candidacy;

    private Leadership(Client client, Candidacy candidacy) {
        this.client = client;
        this.candidacy = candidacy;
    }

    /** Returns whether this candidate leads. It turns false before {@code onLost} is called. */
    public boolean isLeader() {
        return candidacy.hold().isPresent();
    }

    /** Returns the current leadership with its fencing token, or nothing if this candidate does not lead. Releasing it resigns. */
    public Optional<Ownership> ownership() {
        return candidacy.hold().map(hold -> new Ownership(client, hold));
    }

    /** Steps down, if this candidate leads, and campaigns again behind the other candidates. It does not wait. */
    public void resign() {
        candidacy.resign();
    }

    /** Leaves the election. The future completes when the callbacks have returned and the cluster has had a second to answer. */
    public CompletableFuture<Void> closeAsync() {
        return Calls.publish(candidacy.closeAsync(), client.store.transport::runBlocking);
    }

    /** Leaves the election, and waits up to 5 seconds for that, unless it is called from {@code onGained} or {@code onLost}. */
    @Override
    public void close() {
        candidacy.close();
    }

    /** What a new leader does. */
    @FunctionalInterface
    public interface Task {
        /** Starts the leader's work, or does it until the thread is interrupted. */
        void run(Ownership leadership) throws Exception;
    }

    /** Configures and starts a candidate. It is not thread-safe. */
    public static final class Builder {
        private final Client client;
        private final String name;
        private ByteString value = ByteString.EMPTY;
        private Duration ttl = Leases.DEFAULT_TTL;
        private Consumer<Lease> onCampaign = lease -> {};
        private Task onGained = ownership -> {};
        private Runnable onLost = () -> {};
        private @Nullable Consumer<Status> onFailure;

        Builder(Client client, String name) {
            this.client = client;
            this.name = QueueKeys.checkName(name);
        }

        /** Sets what observers see while this candidate leads, such as its address. It is empty by default. */
        @CanIgnoreReturnValue
        public Builder value(String text) {
            value = Keys.of(text);
            return this;
        }

        /** Sets the time after which a dead leader is replaced. The default is 10 seconds, and the minimum is one. */
        @CanIgnoreReturnValue
        public Builder ttl(Duration time) {
            ttl = Leases.checkTtl(time);
            return this;
        }

        /** Sets a callback that receives the lease of each campaign, and may attach further keys to it. */
        @CanIgnoreReturnValue
        public Builder onCampaign(Consumer<Lease> listener) {
            onCampaign = requireNonNull(listener);
            return this;
        }

        /**
         * Sets what runs when this candidate becomes the leader. The leadership continues after it has returned, and is given up if
         * it throws. If it is still running when the leadership ends, its thread is interrupted.
         */
        @CanIgnoreReturnValue
        public Builder onGained(Task task) {
            onGained = requireNonNull(task);
            return this;
        }

        /**
         * Sets what runs after each {@code onGained} when the leadership has ended, for whatever reason. The key is deleted when
         * both have returned, and is left to expire if that takes longer than the TTL.
         * If {@code onGained} ignores its interrupt for a second, or for an eighth of a
         * short TTL, this callback runs beside it, and once more when it has returned.
         */
        @CanIgnoreReturnValue
        public Builder onLost(Runnable listener) {
            onLost = requireNonNull(listener);
            return this;
        }

        /** Sets who is told why a campaign or the leadership has failed, or what a callback has thrown. The default is the log. */
        @CanIgnoreReturnValue
        public Builder onFailure(Consumer<Status> listener) {
            onFailure = requireNonNull(listener);
            return this;
        }

        /** Starts to campaign, without waiting. The callbacks may run before this method has returned. */
        public Leadership start() {
            Transport transport = client.store.transport;
            Consumer<Lease> campaigning = onCampaign;
            Task task = onGained;
            Candidacy candidacy = new Candidacy(
                    client.target(name, ttl, value),
                    new Candidacy.Callbacks(
                            lease -> campaigning.accept(new Lease(lease, client.store.connection)),
                            hold -> task.run(new Ownership(client, hold)),
                            onLost,
                            new Failures(transport, "the candidate for " + Keys.quoted(Keys.of(name)), onFailure)));
            candidacy.start();
            return new Leadership(client, candidacy);
        }
    }
}
