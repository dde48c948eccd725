package dev.quoin.server.service.lease;

import dev.quoin.api.env.Clock;
import dev.quoin.api.peer.PeerRequests;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.server.concurrent.MemberExecutors.Timer;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.raft.RaftLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes the lease renewals of this member's clients to the leader, which may be this member. A follower forwards them in batches,
 * so the number of round trips does not grow with the number of leases.
 *
 * <p>A renewal is repeated until it is answered or the request time-out passes. When the leader changes, all unanswered renewals
 * go to the new leader at once, and the first answer counts. No method blocks, and callbacks run on any thread, outside the lock.
 */
public final class RenewalQueue {

    /** The maximum number of renewals that wait to be sent. Further ones are refused as too many requests. */
    static final int QUEUED_MAX = 200_000;

    /** The maximum number of unanswered batches at a Quoin leader. */
    private static final int BATCHES_MAX = 32;

    /**
     * For each unanswered batch, the next one collects renewals for this long. A lone renewal is therefore sent at once, and a
     * steady stream of them uses up {@link #BATCHES_MAX} only if the leader takes a second to answer.
     */
    private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** The pause after a failed attempt. */
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A queue of more renewals than this is searched for time-outs only once a second, since the timer's thread also ticks Raft. */
    private static final int LONG_QUEUE = 1_000;

    private final RaftLoop loop;
    private final Membership membership;
    private final Renewals renewals;
    private final RenewalConnections connections;
    private final RenewalSender sender;
    private final Timer timer;
    private final Clock clock;
    private final long timeoutNanos;

    /**
     * The unsent renewals of one lease are sent as one. Go's client repeats each unanswered renewal twice a second, so a backlog
     * would otherwise multiply itself. A renewal never shares a request that was sent before it arrived.
     */
    private final GroupedQueue<Renewal> queued = new GroupedQueue<>();

    /** The batches that the current leader has not answered. */
    private final Set<Batch> sent = new LinkedHashSet<>();

    private long leader;
    private long term;
    private boolean leaderTakesBatches;
    private int urlIndex;
    private long lastSentNanos;
    private long retryAtNanos;
    private long lastPollNanos;
    private boolean dispatchScheduled;
    private boolean stopped;

    public RenewalQueue(
            RaftLoop loop,
            Membership membership,
            Renewals renewals,
            PeerRequests peers,
            Timer timer,
            Clock clock,
            long timeoutMillis) {
        this.loop = loop;
        this.membership = membership;
        this.renewals = renewals;
        this.sender = new RenewalSender(peers, Duration.ofMillis(timeoutMillis));
        this.connections = new RenewalConnections();
        this.timer = timer;
        this.clock = clock;
        this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        this.retryAtNanos = clock.nanos();
        this.lastPollNanos = retryAtNanos;
    }

    /**
     * Renews a lease, and calls exactly one of the two callbacks.
     *
     * @param renewed takes the time to live in seconds, which is 0 if the lease does not exist
     */
    void renew(long id, LongConsumer renewed, Consumer<MemberException> failed) {
        Renewal renewal = new Renewal(id, clock.nanos() + timeoutNanos, renewed, failed);
        if (loop.leading()) {
            renewHere(renewal);
        } else {
            enqueue(renewal, false);
        }
    }

    /** Sends the unanswered renewals to the new leader, from the timer's thread. */
    public void leaderChanged() {
        timer.now(this::dispatch);
    }

    /** Fails the renewals whose time-out has passed. It is called periodically. */
    public void poll() {
        long now = clock.nanos();
        synchronized (this) {
            if (queued.items() > LONG_QUEUE && now - lastPollNanos < TimeUnit.SECONDS.toNanos(1)) {
                return;
            }
            lastPollNanos = now;
        }
        fail(renewal -> now - renewal.deadlineNanos >= 0, loop.leader() == 0 ? EtcdError.NO_LEADER : EtcdError.TIMEOUT);
        dispatch();
    }

    /** Fails all waiting and future renewals. */
    public void stopped() {
        synchronized (this) {
            stopped = true;
        }
        fail(renewal -> true, EtcdError.STOPPED);
    }

    private void fail(Predicate<Renewal> selected, EtcdError error) {
        List<Renewal> failed;
        synchronized (this) {
            if (queued.groups() == 0 && sent.isEmpty()) {
                return;
            }
            failed = Stream.concat(sent.stream().flatMap(Batch::renewals), queued.stream())
                    .filter(selected)
                    .toList();
            queued.removeIf(selected);
        }
        if (!failed.isEmpty()) {
            MemberException failure = new MemberException(error);
            failed.forEach(renewal -> renewal.fail(failure));
        }
    }

    private void renewHere(Renewal renewal) {
        Runnable confirmation = renewals.renew(renewal.id, renewal::succeed, failure -> {
            if (failure.text().equals(EtcdError.LEADER_CHANGED.text()) && clock.nanos() - renewal.deadlineNanos < 0) {
                enqueue(renewal, true);
            } else {
                renewal.fail(failure);
            }
        });
        if (confirmation == null) {
            enqueue(renewal, true);
        } else {
            confirmation.run();
        }
    }

    private void enqueue(Renewal renewal, boolean pause) {
        EtcdError refusal;
        synchronized (this) {
            refusal = stopped ? EtcdError.STOPPED : queued.items() >= QUEUED_MAX ? EtcdError.TOO_MANY_REQUESTS : null;
            if (refusal == null) {
                queued.addLast(renewal.id, renewal);
            }
            if (pause) {
                pause();
            }
        }
        if (refusal == null) {
            dispatch();
        } else {
            renewal.fail(new MemberException(refusal));
        }
    }

    /** A pause is never extended, so that a stream of failures cannot hold up the other renewals. */
    private void pause() {
        long now = clock.nanos();
        if (now - retryAtNanos >= 0) {
            retryAtNanos = now + RETRY_NANOS;
        }
    }

    private void dispatch() {
        for (Runnable attempt = nextAttempt(); attempt != null; attempt = nextAttempt()) {
            attempt.run();
        }
    }

    /** Takes the next renewals from the queue, and returns the task that sends them. Returns null if none can be sent now. */
    private synchronized @Nullable Runnable nextAttempt() {
        long current = loop.leader();
        if (stopped || current == 0) {
            return null;
        }
        if (current != leader || loop.term() != term) {
            follow(current);
        }
        if (queued.groups() == 0 || waitsUntil(retryAtNanos)) {
            return null;
        }
        if (loop.leading()) {
            List<List<Renewal>> all = renewals.isPrimary() ? take(queued.groups()) : List.of();
            return all.isEmpty() ? null : () -> all.forEach(group -> group.forEach(this::renewHere));
        }
        ClusterMember member = membership.member(leader);
        List<List<Renewal>> items = member == null || member.peerUrls().isEmpty() ? List.of() : take(nextBatchSize());
        if (member == null || items.isEmpty()) {
            return null;
        }
        Batch batch = new Batch(items, urlIndex);
        sent.add(batch);
        lastSentNanos = clock.nanos();
        String url =
                member.peerUrls().get(Math.floorMod(urlIndex, member.peerUrls().size()));
        long[] ids = items.stream().mapToLong(group -> group.get(0).id).toArray();
        return leaderTakesBatches
                ? () -> sender.sendTogether(url, ids, batch)
                : () -> sender.sendAlone(url, ids[0], batch);
    }

    /** Queues again what the former leader has not answered. Its requests stay open, and a late answer still counts. */
    private void follow(long newLeader) {
        leader = newLeader;
        term = loop.term();
        leaderTakesBatches = true;
        urlIndex = 0;
        connections.leaderChanged();
        retryAtNanos = clock.nanos();
        List<Batch> open = new ArrayList<>(sent);
        for (int i = open.size() - 1; i >= 0; i--) {
            var unused = requeue(open.get(i));
        }
    }

    /** Returns 0 if no batch may be sent now. */
    private int nextBatchSize() {
        if (!leaderTakesBatches) {
            return sent.size() < connections.limit() ? 1 : 0;
        }
        boolean mayLinger = !sent.isEmpty() && queued.groups() < RenewalBatches.LEASES_MAX;
        boolean waits =
                sent.size() >= BATCHES_MAX || (mayLinger && waitsUntil(lastSentNanos + sent.size() * LINGER_NANOS));
        return waits ? 0 : RenewalBatches.LEASES_MAX;
    }

    /** Returns whether a time is still to come, and if so makes sure that the queue is dispatched again. */
    private boolean waitsUntil(long nanos) {
        long left = nanos - clock.nanos();
        if (left > 0 && !dispatchScheduled) {
            dispatchScheduled = true;
            timer.after(TimeUnit.NANOSECONDS.toMillis(left - 1) + 1, () -> {
                synchronized (this) {
                    dispatchScheduled = false;
                }
                dispatch();
            });
        }
        return left > 0;
    }

    /** Takes the unanswered renewals of so many leases, in one list for each lease. */
    private List<List<Renewal>> take(int count) {
        List<List<Renewal>> taken = new ArrayList<>();
        while (taken.size() < count && queued.groups() > 0) {
            List<Renewal> next = queued.removeFirst();
            next.removeIf(renewal -> renewal.answered.get());
            if (!next.isEmpty()) {
                taken.add(next);
            }
        }
        return taken;
    }

    /** Moves a batch's unanswered renewals to the front of the queue, once, and returns whether there were any. */
    private boolean requeue(Batch batch) {
        if (!sent.remove(batch)) {
            return false;
        }
        int before = queued.items();
        for (int i = batch.items.size() - 1; i >= 0; i--) {
            for (Renewal renewal : batch.items.get(i)) {
                if (!renewal.answered.get()) {
                    queued.addFirst(renewal.id, renewal);
                }
            }
        }
        return queued.items() > before;
    }

    private final class Batch implements RenewalSender.Listener {
        private final List<List<Renewal>> items;
        private final int sentToUrlIndex;
        private final long sentNanos = clock.nanos();

        Batch(List<List<Renewal>> items, int sentToUrlIndex) {
            this.items = items;
            this.sentToUrlIndex = sentToUrlIndex;
        }

        Stream<Renewal> renewals() {
            return items.stream().flatMap(List::stream);
        }

        @Override
        public void renewed(int index, long ttlSeconds) {
            items.get(index).forEach(renewal -> renewal.succeed(ttlSeconds));
        }

        @Override
        public void ended() {
            synchronized (RenewalQueue.this) {
                boolean current = sent.contains(this);
                boolean failed = requeue(this) || renewals().anyMatch(renewal -> renewal.hasFailed);
                if (current && !failed) {
                    connections.answeredAfter(clock.nanos() - sentNanos);
                } else if (current && urlIndex == sentToUrlIndex) {
                    urlIndex++;
                    pause();
                }
            }
            dispatch();
        }

        @Override
        public void unsupported() {
            synchronized (RenewalQueue.this) {
                if (requeue(this)) {
                    leaderTakesBatches = false;
                    connections.answeredAfter(clock.nanos() - sentNanos);
                }
            }
            dispatch();
        }
    }

    private static final class Renewal {
        private final long id;
        private final long deadlineNanos;
        private final LongConsumer renewed;
        private final Consumer<MemberException> failed;
        private final AtomicBoolean answered = new AtomicBoolean();
        private volatile boolean hasFailed;

        Renewal(long id, long deadlineNanos, LongConsumer renewed, Consumer<MemberException> failed) {
            this.id = id;
            this.deadlineNanos = deadlineNanos;
            this.renewed = renewed;
            this.failed = failed;
        }

        void succeed(long ttlSeconds) {
            if (answered.compareAndSet(false, true)) {
                renewed.accept(ttlSeconds);
            }
        }

        void fail(MemberException failure) {
            if (answered.compareAndSet(false, true)) {
                hasFailed = true;
                failed.accept(failure);
            }
        }
    }
}
