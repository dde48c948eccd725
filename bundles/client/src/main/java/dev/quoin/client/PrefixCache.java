package dev.quoin.client;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import dev.quoin.client.cache.ChangeDelivery;
import dev.quoin.client.cache.Entries;
import dev.quoin.client.cache.RangeCache;
import dev.quoin.client.keys.KeyRange;
import dev.quoin.client.reconcile.Failures;
import dev.quoin.client.reconcile.Store;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A local copy of the keys with a prefix, from {@link Client#cache}. It always equals the store at some revision, keeps its
 * content during an outage, and recovers from compactions and restores. Thread-safe.
 *
 * <p>Before the first load, the look-ups throw an {@link IllegalStateException}, since "absent" could be a wrong answer.
 *
 * <p>A cache reads its keys again after each outage that it notices. It can differ from the store only if a proxy has hidden a
 * restore from it, and the restored store has already passed the cache's revision.
 */
public final class PrefixCache implements AutoCloseable {
    private final Store store;
    private final ByteString prefix;
    private final Entries entries;
    private final Failures failures;
    private final ChangeDelivery delivery;
    private final RangeCache cache;

    private PrefixCache(Builder settings) {
        store = settings.store;
        prefix = settings.prefix;
        entries = new Entries(
                KeyRange.ofPrefix(prefix),
                new Entries.Limit(
                        settings.maxKeys, settings.maxBytes, "delete some, or raise the cache's maxKeys or maxBytes"));
        failures = new Failures(store.transport, name(), settings.onFailure);
        Consumer<CacheEvent> listener = settings.onChange;
        delivery = new ChangeDelivery(
                store, listener == null ? null : change -> listener.accept(new CacheEvent(change)), failures);
        cache = new RangeCache(store, entries, listener != null, delivery);
    }

    /** Looks up a whole key, encoded as UTF-8. */
    public Optional<KeyValue> get(String key) {
        return get(Keys.of(key));
    }

    /**
     * Looks up a whole key.
     *
     * @throws IllegalArgumentException if the key does not have the cache's prefix
     */
    public Optional<KeyValue> get(ByteString key) {
        if (!key.startsWith(prefix)) {
            throw new IllegalArgumentException(
                    Keys.quoted(key) + " cannot be in " + name() + "; give the key with its prefix");
        }
        return Optional.ofNullable(loadedEntries().get(key));
    }

    /** Returns a copy of all entries, in key order. */
    public List<KeyValue> entries() {
        return loadedEntries().sorted();
    }

    /** Returns the number of keys. */
    public int size() {
        return loadedEntries().size();
    }

    /** Returns a revision at which the store had the cache's content, or 0 before the first load. A restore can lower it. */
    public long revision() {
        return entries.revision();
    }

    /**
     * Returns whether the cache receives changes. If it does not, its content may be stale. If the only member that the cache
     * can reach hangs, this turns false within 15 seconds, or 20 behind a load balancer with per-request balancing.
     */
    public boolean isFollowing() {
        return cache.isFollowing();
    }

    /** Completes with the cache's revision after the first load. It fails like {@link #reached}. */
    public CompletableFuture<Long> loaded() {
        return revision() == 0 ? reached(1) : CompletableFuture.completedFuture(revision());
    }

    /**
     * Completes with the cache's revision when the look-ups show all writes up to a revision, such as that in a put's response.
     * The listener may still be behind. The future waits through an outage. It fails if the server refuses, the prefix exceeds the
     * limit, or the cache is closed.
     */
    public CompletableFuture<Long> reached(long revision) {
        return cache.reached(revision, store.transport::dispatch);
    }

    /** Waits for {@link #loaded}, and throws its failure as a {@link io.grpc.StatusRuntimeException}. */
    public void awaitLoaded(Duration timeout) throws InterruptedException, TimeoutException {
        if (revision() == 0) {
            await(1, timeout, "was not loaded");
        }
    }

    /** Waits for {@link #reached}, and throws its failure as a {@link io.grpc.StatusRuntimeException}. */
    public void awaitRevision(long revision, Duration timeout) throws InterruptedException, TimeoutException {
        if (!isFollowing() || revision() < revision) {
            await(revision, timeout, "has not reached revision " + revision);
        }
    }

    private void await(long revision, Duration timeout, String problem) throws InterruptedException, TimeoutException {
        CompletableFuture<Long> reached = cache.reached(revision, Runnable::run);
        try {
            reached.get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw Status.fromThrowable(e).asRuntimeException();
        } catch (TimeoutException e) {
            TimeoutException explained =
                    new TimeoutException(name() + " " + problem + " within " + timeout.toMillis() + " ms");
            explained.initCause(failures.last().isOk() ? e : failures.last().asRuntimeException());
            throw explained;
        } finally {
            reached.cancel(false);
        }
    }

    private Entries loadedEntries() {
        if (revision() == 0) {
            throw new IllegalStateException(name() + " is not loaded yet; call awaitLoaded first");
        }
        return entries;
    }

    private String name() {
        return "the cache of " + Keys.quoted(prefix);
    }

    /** Stops updating the cache, whose content stays readable. It does not wait for a listener that is running. */
    @Override
    public void close() {
        delivery.closed();
        cache.close();
    }

    /** Configures and starts a cache. It is not thread-safe. */
    public static final class Builder {
        private final Store store;
        private final ByteString prefix;
        private int maxKeys = Entries.Limit.DEFAULT.keys();
        private long maxBytes = Entries.Limit.DEFAULT.bytes();
        private @Nullable Consumer<CacheEvent> onChange;
        private @Nullable Consumer<Status> onFailure;

        Builder(Store store, ByteString prefix) {
            this.store = store;
            this.prefix = prefix;
        }

        /**
         * Limits the number of keys, which is 1,000,000 by default. Past a limit, the cache keeps its last content and reports
         * {@code RESOURCE_EXHAUSTED}. It notices within 30 seconds that the prefix fits again.
         */
        @CanIgnoreReturnValue
        public Builder maxKeys(int keys) {
            requirePositive("maxKeys", keys);
            maxKeys = keys;
            return this;
        }

        /** Limits the serialized size of all entries, which is 256 MiB by default. Each key takes about 200 bytes more of the heap. */
        @CanIgnoreReturnValue
        public Builder maxBytes(long bytes) {
            requirePositive("maxBytes", bytes);
            maxBytes = bytes;
            return this;
        }

        private static void requirePositive(String setting, long value) {
            if (value <= 0) {
                throw new IllegalArgumentException(setting + " must be positive, but it is " + value);
            }
        }

        /**
         * Sets a listener that receives each change, one at a time, on the client's executor. Whatever it throws goes to
         * {@link #onFailure}, and it then gets the next event. If it is more than 32 MiB behind, that is reported too, and its
         * events are {@linkplain CacheEvent#isMerged merged}.
         */
        @CanIgnoreReturnValue
        public Builder onChange(Consumer<CacheEvent> listener) {
            onChange = requireNonNull(listener);
            return this;
        }

        /** Sets who is told that the cache has stopped following, or that its listener has failed. The default is the log. */
        @CanIgnoreReturnValue
        public Builder onFailure(Consumer<Status> listener) {
            onFailure = requireNonNull(listener);
            return this;
        }

        /** Starts to load, without waiting. The cache runs until it or its client is closed. */
        public PrefixCache start() {
            PrefixCache started = new PrefixCache(this);
            started.cache.start();
            return started;
        }
    }
}
