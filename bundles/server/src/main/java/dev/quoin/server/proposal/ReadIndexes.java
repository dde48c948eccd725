package dev.quoin.server.proposal;

import dev.quoin.api.env.Clock;
import dev.quoin.api.metrics.Counter;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.raft.ReadState;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.server.apply.AppliedIndex;
import dev.quoin.server.raft.RaftLoop;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes reads linearizable (thesis §6.4). Reads that arrive while a ReadIndex request is outstanding share the next one.
 *
 * <p>Every request, also a retry, has a context of its own: the response to an earlier one is not valid for reads that arrived
 * after it was sent (etcd#20418). A retry is for the same reads as the first attempt, so the response to any of their attempts
 * confirms them, however long a round trip takes.
 */
public final class ReadIndexes {

    private static final Logger LOG = LoggerFactory.getLogger(ReadIndexes.class);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final RaftLoop loop;
    private final AppliedIndex applied;
    private final RequestIds ids;
    private final Clock clock;
    private final long timeoutNanos;
    private final Counter slow;
    private final Counter failures;
    private List<Consumer<@Nullable MemberException>> waiting = new ArrayList<>();
    private List<Consumer<@Nullable MemberException>> asked = List.of();
    /** The contexts of all attempts for the reads in {@link #asked}. The time-out limits their number. */
    private Set<Long> attempts = new HashSet<>();
    /** The attempts for the reads that were confirmed last. Further responses to them are expected, and are not logged. */
    private Set<Long> confirmedAttempts = Set.of();

    private long context;
    private long retryAtNanos;
    private long deadlineNanos;
    private boolean closed;

    public ReadIndexes(
            RaftLoop loop, AppliedIndex applied, RequestIds ids, Clock clock, long timeoutMillis, Meters meters) {
        this.loop = loop;
        this.applied = applied;
        this.ids = ids;
        this.clock = clock;
        this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        this.slow = meters.counter(
                "etcd_server_slow_read_indexes_total",
                "The total number of pending read indexes not in sync with leader's or timed out read index requests.");
        this.failures = meters.counter(
                "etcd_server_read_indexes_failed_total", "The total number of failed read indexes seen.");
    }

    /**
     * Calls {@code read} with null once this member has applied every write that was acknowledged before this call, or with the
     * reason why that cannot be confirmed. A sole leader that has caught up calls it on the caller's thread.
     */
    public void whenLinearizable(Consumer<@Nullable MemberException> read) {
        if (loop.soleLeaderAt(applied.get())) {
            read.accept(null);
            return;
        }
        synchronized (this) {
            if (!closed) {
                waiting.add(read);
                if (asked.isEmpty()) {
                    ask();
                }
                return;
            }
        }
        read.accept(new MemberException(EtcdError.STOPPED));
    }

    /** Runs {@code read} once it is linearizable, or fails the reply. */
    public void whenLinearizable(Reply<?> reply, Runnable read) {
        whenLinearizable(failure -> {
            if (failure == null) {
                read.run();
            } else {
                reply.failed(failure);
            }
        });
    }

    /** Takes Raft's read index, and releases its reads once that index is applied. */
    public void confirmed(ReadState state) {
        long received = ByteBuffer.wrap(state.context()).getLong();
        List<Consumer<@Nullable MemberException>> answered;
        synchronized (this) {
            if (asked.isEmpty() || confirmedAttempts.contains(received)) {
                return;
            }
            if (!attempts.contains(received)) {
                LOG.atWarn()
                        .addKeyValue("sent-request-id", unsigned(context))
                        .addKeyValue("received-request-id", unsigned(received))
                        .log("ignored out-of-date read index response; local node read indexes queueing up and waiting"
                                + " to be in sync with leader");
                slow.increment();
                return;
            }
            answered = asked;
            confirmedAttempts = attempts;
            next();
        }
        applied.whenReached(
                state.index(),
                () -> answered.forEach(read -> read.accept(null)),
                () -> fail(answered, EtcdError.STOPPED));
    }

    /**
     * Repeats the outstanding request at once. A former leader may never answer it, and a new one does so only after its first
     * commit. The new read index is no lower than the old one would have been.
     */
    public synchronized void leaderChanged() {
        if (!asked.isEmpty()) {
            send(clock.nanos());
        }
    }

    /** Retries an outstanding request that is overdue, and fails its reads after the time-out. */
    public void poll() {
        synchronized (this) {
            long now = clock.nanos();
            if (asked.isEmpty() || retryAtNanos - now > 0) {
                return;
            }
            if (deadlineNanos - now > 0) {
                LOG.atWarn()
                        .addKeyValue("sent-request-id", unsigned(context))
                        .addKeyValue("retry-timeout", Duration.ofNanos(RETRY_NANOS))
                        .log("waiting for ReadIndex response took too long, retrying");
                send(now);
                return;
            }
        }
        LOG.atWarn()
                .addKeyValue("timeout", Duration.ofNanos(timeoutNanos))
                .log("timed out waiting for read index response (local node might have slow network)");
        slow.increment();
        failures.increment();
        failAsked(EtcdError.TIMEOUT);
    }

    /** Fails all waiting and future reads. */
    public void stopped() {
        synchronized (this) {
            closed = true;
            asked = new ArrayList<>(asked);
            asked.addAll(waiting);
            waiting = new ArrayList<>();
        }
        failAsked(EtcdError.STOPPED);
    }

    /** Fails the reads of the outstanding request, and sends the next request for those that arrived later. */
    private void failAsked(EtcdError error) {
        List<Consumer<@Nullable MemberException>> failed;
        synchronized (this) {
            failed = asked;
            next();
        }
        fail(failed, error);
    }

    private static void fail(List<Consumer<@Nullable MemberException>> failed, EtcdError error) {
        MemberException failure = new MemberException(error);
        failed.forEach(read -> read.accept(failure));
    }

    private void next() {
        asked = List.of();
        if (!waiting.isEmpty()) {
            ask();
        }
    }

    private void ask() {
        asked = waiting;
        attempts = new HashSet<>();
        waiting = new ArrayList<>();
        long now = clock.nanos();
        deadlineNanos = now + timeoutNanos;
        send(now);
    }

    private static BigInteger unsigned(long id) {
        return new BigInteger(Long.toUnsignedString(id));
    }

    private void send(long now) {
        context = ids.next();
        attempts.add(context);
        retryAtNanos = now + RETRY_NANOS;
        loop.readIndex(ByteBuffer.allocate(Long.BYTES).putLong(context).array());
    }
}
