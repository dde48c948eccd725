package dev.quoin.client;

import com.google.protobuf.ByteString;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.mvccpb.Event;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A local copy of the keys with a prefix, from {@link Client#mirror}. It lists them and then watches. Whenever the watch ends
 * it lists them again instead of resuming, because the history may have been compacted or the store restored meanwhile.
 */
public final class Mirror implements AutoCloseable {
    /**
     * The maximum number of keys in a mirror. With more keys, the mirror reports {@code RESOURCE_EXHAUSTED} to its
     * failure callback, and recovers when enough have been deleted.
     */
    public static final int KEYS_MAX = 10_000;

    /**
     * The maximum total size of a mirror's entries, in bytes. Exceeding it has the same effect as exceeding
     * {@link #KEYS_MAX}.
     */
    public static final int BYTES_MAX = 16 << 20;

    static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);
    private static final long PAUSE_MILLIS_MIN = 50;
    private static final long PAUSE_MILLIS_MAX = 1000;
    private static final long EXHAUSTED_PAUSE_MILLIS_MAX = 30_000;
    private static final long CLOSE_MILLIS_MAX = 5000;

    private final Client client;
    private final ByteString prefix;
    private final Duration checkInterval;
    private final Consumer<List<KeyValue>> listener;
    private final Consumer<Status> failures;
    private final Thread thread = new Thread(this::run, "etcd-client-mirror");
    private final Semaphore wakeUp = new Semaphore(0);
    final CompletableFuture<Void> closed = new CompletableFuture<>();

    private volatile CompletableFuture<?> reading = CompletableFuture.completedFuture(null);

    /** Zero while the mirror is in step. */
    private long pauseMillis;

    private Status.Code lastFailure = Status.Code.OK;

    Mirror(
            Client client,
            ByteString prefix,
            Duration checkInterval,
            Consumer<List<KeyValue>> listener,
            Consumer<Status> failures) {
        this.client = client;
        this.prefix = prefix;
        this.checkInterval = checkInterval;
        this.listener = listener;
        this.failures = failures;
    }

    void start() {
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        try {
            while (!closed.isDone()) {
                try {
                    follow();
                } catch (RuntimeException | LinkageError | AssertionError e) {
                    Status status = Status.fromThrowable(e);
                    if ((pauseMillis == 0 || status.getCode() != lastFailure) && !closed.isDone()) {
                        report(status);
                    }
                    lastFailure = status.getCode();
                    pauseMillis = nextPauseMillis(pauseMillis, lastFailure);
                    wakeUp.drainPermits();
                    await(closed.isDone() ? 0 : TimeUnit.MILLISECONDS.toNanos(pauseMillis));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** An exception from the application's callback goes to the thread's handler, and does not end the mirror. */
    private void report(Status status) {
        try {
            failures.accept(status);
        } catch (RuntimeException | LinkageError | AssertionError e) {
            thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
        }
    }

    /** Each attempt on a prefix that is too large makes a member read all of it. */
    static long nextPauseMillis(long last, Status.Code failure) {
        long most = failure == Status.Code.RESOURCE_EXHAUSTED ? EXHAUSTED_PAUSE_MILLIS_MAX : PAUSE_MILLIS_MAX;
        return Math.min(most, Math.max(PAUSE_MILLIS_MIN, 2 * last));
    }

    /** Returns when the mirror is closed, and throws when it has to list again. */
    private void follow() throws InterruptedException {
        Copy copy = new Copy(read(Keys.rangeOfPrefix(prefix).setLimit(KEYS_MAX + 1)));
        try (Watch watch = client.watchOnce(
                Keys.watchOfPrefix(prefix).setStartRevision(copy.revision() + 1).build(), copy::apply)) {
            CompletableFuture<Long> created = watch.created();
            CompletableFuture<Void> done = watch.done();
            Calls.onDone(created, (revision, failure) -> wakeUp.release());
            Calls.onDone(done, (result, failure) -> wakeUp.release());
            long reported = -1;
            long nextCheck = System.nanoTime() + checkInterval.toNanos();
            while (!closed.isDone()) {
                if (done.isDone()) {
                    done.join();
                    throw Status.CANCELLED
                            .withDescription("the client is closed")
                            .asRuntimeException();
                }
                if (reported != copy.revision()) {
                    reported = copy.revision();
                    listener.accept(copy.entries());
                }
                if (created.isDone() && !created.isCompletedExceptionally()) {
                    pauseMillis = 0;
                }
                if (nextCheck - System.nanoTime() <= 0) {
                    check(reported);
                    nextCheck = System.nanoTime() + checkInterval.toNanos();
                }
                await(nextCheck - System.nanoTime());
            }
        }
    }

    /** A watch stays open and silent on a member that is cut off, and on a proxy whose cluster was restored. */
    private void check(long known) {
        RangeResponse now = read(Keys.rangeOfPrefix(prefix).setCountOnly(true));
        if (now.getHeader().getRevision() < known) {
            throw Status.ABORTED
                    .withDescription("the store's revision went backwards")
                    .asRuntimeException();
        }
    }

    private RangeResponse read(RangeRequest.Builder request) {
        CompletableFuture<RangeResponse> response = client.call(
                KVGrpc.getRangeMethod(),
                request.build(),
                Calls.withTimeout(READ_TIMEOUT).withMaxInboundMessageSize(2 * BYTES_MAX));
        reading = response;
        if (closed.isDone()) {
            response.cancel(false);
        }
        return response.join();
    }

    private void await(long nanos) throws InterruptedException {
        if (wakeUp.tryAcquire(nanos, TimeUnit.NANOSECONDS)) {
            wakeUp.drainPermits();
        }
    }

    /**
     * Stops updating the mirror. If the listener is running on another thread, this method waits up to 5 seconds for it
     * to return.
     */
    @Override
    public void close() {
        closed.complete(null);
        reading.cancel(false);
        wakeUp.release();
        if (!Thread.currentThread().equals(thread)) {
            try {
                thread.join(CLOSE_MILLIS_MAX);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** One listing and the events since. The watch writes it without waiting for the listener. */
    private final class Copy {
        private final Map<ByteString, KeyValue> entries = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
        private long revision;
        private long bytes;

        Copy(RangeResponse listing) {
            revision = listing.getHeader().getRevision();
            listing.getKvsList().forEach(entry -> change(entry, true));
            checkSize();
        }

        synchronized void apply(WatchResponse response) {
            for (Event event : response.getEventsList()) {
                change(event.getKv(), event.getType() == Event.EventType.PUT);
                revision = event.getKv().getModRevision();
            }
            checkSize();
            wakeUp.release();
        }

        private void change(KeyValue entry, boolean put) {
            KeyValue former = put ? entries.put(entry.getKey(), entry) : entries.remove(entry.getKey());
            bytes += (put ? entry.getSerializedSize() : 0) - (former == null ? 0 : former.getSerializedSize());
        }

        private void checkSize() {
            if (entries.size() > KEYS_MAX || bytes > BYTES_MAX) {
                throw Status.RESOURCE_EXHAUSTED
                        .withDescription("the prefix " + Keys.quoted(prefix) + " has more than " + KEYS_MAX
                                + " keys or " + (BYTES_MAX >> 20) + " MiB; delete some")
                        .asRuntimeException();
            }
        }

        synchronized long revision() {
            return revision;
        }

        synchronized List<KeyValue> entries() {
            checkSize();
            return List.copyOf(entries.values());
        }
    }
}
