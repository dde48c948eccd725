package dev.quoin.client;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import dev.quoin.client.cache.Registrar;
import dev.quoin.client.keys.KeyRange;
import dev.quoin.client.lease.Leases;
import dev.quoin.client.reconcile.Failures;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A key that exists while the application runs, from {@link Client#registration}. It is written again after its lease has expired,
 * after it was deleted or overwritten, and after a restore. If another lease takes the key over, the registration waits until that
 * one has ended, also if that happened during an outage. The user needs read and write permission on the key. Thread-safe.
 */
public final class Registration implements AutoCloseable {
    private final Registrar registrar;
    private final ByteString key;

    private Registration(Registrar registrar, ByteString key) {
        this.registrar = registrar;
        this.key = key;
    }

    static Builder<Registration> builder(Client client, ByteString key, ByteString value) {
        if (key.isEmpty()) {
            throw new IllegalArgumentException("the key of a registration must not be empty");
        }
        return new Builder<>(client, KeyRange.ofKey(key), registrar -> {
            registrar.put(key, value);
            return new Registration(registrar, key);
        });
    }

    /**
     * Completes with the key's mod revision when the store has the latest value. It waits through an outage, and fails if the
     * server refuses; the registration keeps trying in both cases.
     */
    public CompletableFuture<Long> registered() {
        return registrar.registered(key);
    }

    /** Returns whether the store has the key with its value, as far as this client knows. */
    public boolean isRegistered() {
        return registrar.isRegistered(key);
    }

    /** Changes the value, encoded as UTF-8, without waiting. Of several quick changes, only the last may be written. */
    public void update(String value) {
        update(Keys.of(value));
    }

    /** Changes the value, without waiting. */
    public void update(ByteString value) {
        registrar.put(key, requireNonNull(value));
    }

    /** Deletes the key, and waits up to a second for that. If the cluster cannot be reached, the key expires. */
    @Override
    public void close() {
        registrar.close();
    }

    /**
     * Configures and starts a registration. It is not thread-safe.
     *
     * @param <T> {@link Registration} or {@link RegistrationGroup}
     */
    public static final class Builder<T> {
        private final Client client;
        private final KeyRange range;
        private final Function<Registrar, T> handle;
        private Duration ttl = Leases.DEFAULT_TTL;
        private @Nullable Consumer<Status> onFailure;

        Builder(Client client, KeyRange range, Function<Registrar, T> handle) {
            this.client = client;
            this.range = range;
            this.handle = handle;
        }

        /** Sets how long a key outlives a dead application. The default is 10 seconds, and the minimum is one. */
        @CanIgnoreReturnValue
        public Builder<T> ttl(Duration time) {
            ttl = Leases.checkTtl(time);
            return this;
        }

        /** Sets who is told of the failures that the registration retries. The default is the log. */
        @CanIgnoreReturnValue
        public Builder<T> onFailure(Consumer<Status> listener) {
            onFailure = requireNonNull(listener);
            return this;
        }

        /** Starts the registration, without waiting. It runs until it or its client is closed. */
        public T start() {
            Failures failures = new Failures(
                    client.store.transport, "the registration of " + Keys.quoted(range.start()), onFailure);
            Registrar registrar = new Registrar(client.store, client.leases, range, ttl, failures);
            registrar.open();
            return handle.apply(registrar);
        }
    }
}
