package dev.quoin.server.proposal;

import com.google.protobuf.MessageLite;
import dev.quoin.api.env.Clock;
import dev.quoin.api.metrics.Counter;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.raft.ConfChange;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.server.apply.AppliedIndex;
import dev.quoin.server.apply.DurationsByType;
import dev.quoin.server.apply.Outcome;
import dev.quoin.server.apply.Proposed;
import dev.quoin.server.apply.V2Outcome;
import dev.quoin.server.membership.AllowedEntries;
import dev.quoin.server.membership.ConfChangeRules;
import dev.quoin.server.raft.RaftLoop;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Requests on their way through the log. Each is encoded once, kept with its parsed form under its id, and answered when
 * its entry is applied, or when it took too long and its outcome is unknown.
 */
public final class Proposals implements Proposed {

    private final RaftLoop loop;
    private final RequestIds ids;
    private final Clock clock;
    private final long timeoutNanos;
    private final RequestSizes sizes;
    private final AllowedEntries entries;
    private final Timeouts timeouts;
    private final Counter failed;
    private final DurationsByType durations;
    private final PendingRequests pending = new PendingRequests();
    private final ProposalScheduler scheduler;
    private volatile boolean closed;
    private volatile Admission admission = new Admission() {};

    /** Takes the outcome of a proposal. */
    @FunctionalInterface
    public interface Completion {
        void complete(Outcome outcome);
    }

    /** The completion of a client's v2 write, which is scheduled like a v3 write and needs the v2 store's result. */
    public interface V2Completion extends Completion {
        /** Called instead of {@link #complete} when the write has been applied. */
        void applied(V2Outcome outcome);
    }

    /** Decides whether the replicated state has room for a request. The default admits all. */
    interface Admission {
        /** Returned for a refused request; the admission completes it with the error. */
        long REFUSED = -1;

        /** Returns the bytes that were reserved, or {@link #REFUSED}. */
        default long reserve(InternalRaftRequest request, Completion completion) {
            return 0;
        }

        default long reserve(Request request, Completion completion) {
            return 0;
        }

        default void release(long bytes) {}
    }

    public Proposals(
            RaftLoop loop,
            AppliedIndex applied,
            RequestIds ids,
            Clock clock,
            long timeoutMillis,
            RequestSizes sizes,
            AllowedEntries entries,
            Timeouts timeouts,
            Meters meters) {
        this.loop = loop;
        this.scheduler = new ProposalScheduler(
                loop, applied, pending, id -> answer(id, Outcome.failed(EtcdError.TOO_MANY_REQUESTS)));
        this.ids = ids;
        this.clock = clock;
        this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        this.sizes = sizes;
        this.entries = entries;
        this.timeouts = timeouts;
        this.durations = DurationsByType.requests(meters);
        this.failed =
                meters.counter("etcd_server_proposals_failed_total", "The total number of failed proposals seen.");
        meters.gauge(
                "etcd_server_proposals_pending", "The current number of pending proposals to commit.", pending::size);
    }

    void admitBy(Admission check) {
        admission = check;
    }

    /** Proposes a v3 request; the builder holds everything but the id. */
    public void propose(InternalRaftRequest.Builder builder, Completion completion) {
        if (closed) {
            completion.complete(Outcome.failed(EtcdError.STOPPED));
            return;
        }
        if (pending.full()) {
            completion.complete(Outcome.failed(EtcdError.TOO_MANY_REQUESTS));
            return;
        }
        long id = ids.next();
        InternalRaftRequest request =
                builder.setHeader(builder.getHeader().toBuilder().setID(id)).build();
        if (sizes.refuses(request)) {
            completion.complete(Outcome.failed(EtcdError.REQUEST_TOO_LARGE));
            return;
        }
        if (!entries.allows(request)) {
            completion.complete(Outcome.failed(EtcdError.NOT_CAPABLE));
            return;
        }
        long reserved = admission.reserve(request, completion);
        if (reserved != Admission.REFUSED) {
            byte[] data = request.toByteArray();
            scheduler.submit(id, register(id, request, data.length, reserved, completion), data);
        }
    }

    /**
     * Proposes a decision that this member made as the leader of {@code term}. It is neither forwarded nor retried, because it
     * may be wrong under another leader.
     */
    public void proposeAsLeader(long term, InternalRaftRequest.Builder builder, Completion completion) {
        long id = ids.next();
        InternalRaftRequest request =
                builder.setHeader(builder.getHeader().toBuilder().setID(id)).build();
        if (!entries.allows(request)) {
            completion.complete(Outcome.failed(EtcdError.NOT_CAPABLE));
            return;
        }
        Pending unused = register(id, request, request.getSerializedSize(), 0, completion);
        loop.proposeAsLeader(term, request.toByteArray(), () -> answer(id, Outcome.failed(EtcdError.NOT_LEADER)));
    }

    /** Proposes a v2 request; it completes when its entry is applied. */
    public void propose(Request.Builder builder, Completion completion) {
        long id = ids.next();
        if (!entries.allowsV2()) {
            completion.complete(Outcome.failed(EtcdError.NOT_CAPABLE));
            return;
        }
        if (pending.full()) {
            completion.complete(Outcome.failed(EtcdError.TOO_MANY_REQUESTS));
            return;
        }
        long reserved = admission.reserve(builder.build(), completion);
        if (reserved == Admission.REFUSED) {
            return;
        }
        byte[] data = encode(builder.setID(id));
        Pending waiting = register(id, null, data.length, reserved, completion);
        if (completion instanceof V2Completion) {
            scheduler.submit(id, waiting, data);
        } else {
            scheduler.proposeEssential(id, data);
        }
    }

    @Override
    public void answerV2(long id, V2Outcome outcome) {
        Pending waiting = remove(id);
        if (waiting != null && waiting.completion instanceof V2Completion write) {
            write.applied(outcome);
        } else if (waiting != null) {
            waiting.completion.complete(Outcome.NOTHING);
        }
    }

    /** Proposes a request and hands its response, or its failure, to a reply. */
    public <T extends MessageLite> void propose(InternalRaftRequest.Builder builder, Class<T> type, Reply<T> reply) {
        propose(builder, outcome -> deliver(outcome, type, reply));
    }

    public static <T extends MessageLite> void deliver(Outcome outcome, Class<T> type, Reply<T> reply) {
        MemberException failure = outcome.failure();
        if (failure != null) {
            reply.failed(failure);
        } else {
            reply.done(type.cast(Objects.requireNonNull(outcome.response())));
        }
    }

    /** Fails the reply with the outcome's failure, or else answers it with a response that the entry does not determine. */
    public static <T> Completion answering(Reply<T> reply, Supplier<T> response) {
        return outcome -> {
            MemberException failure = outcome.failure();
            if (failure == null) {
                reply.done(response.get());
            } else {
                reply.failed(failure);
            }
        };
    }

    @Override
    public @Nullable InternalRaftRequest request(long id) {
        Pending waiting = pending.get(id);
        return waiting == null ? null : waiting.request;
    }

    @Override
    public void answer(long id, Outcome outcome) {
        Pending waiting = remove(id);
        if (waiting != null) {
            if (waiting.request != null) {
                durations.observe(waiting.request, outcome.failure() == null, clock.nanos() - waiting.startNanos);
            }
            waiting.completion.complete(outcome);
        } else if (outcome.unread() != null) {
            outcome.unread().close();
        }
    }

    @Override
    public void answerConfChange(long id, Optional<String> refusal) {
        Pending waiting = remove(id);
        if (waiting != null) {
            MemberException failure =
                    refusal.isEmpty() ? null : new MemberException(ConfChangeRules.error(refusal.get()));
            waiting.completion.complete(new Outcome(null, failure, null));
        }
    }

    /** Proposes a change of membership; its outcome has no response. */
    public void propose(LongFunction<ConfChange> change, Completion completion) {
        long id = ids.next();
        Pending unused = register(id, null, 0, 0, completion);
        scheduler.propose(id, change.apply(id));
    }

    /** Whether no request waits for its outcome. */
    public boolean isIdle() {
        return pending.size() == 0;
    }

    /** Proposes again the pending requests that Raft dropped while there was no leader. */
    public void leaderChanged() {
        scheduler.proposeHeld();
    }

    /** Fails the requests that have timed out, and proposes those that need wait no longer. One thread. */
    public void expire() {
        long now = clock.nanos();
        scheduler.sweep(now, (id, waiting) -> {
            if (now - waiting.startNanos > timeoutNanos) {
                failed.increment();
                answer(id, outOfTime(waiting));
            }
        });
    }

    private Outcome outOfTime(Pending request) {
        return request.waitsFor(Pending.Wait.LEADER)
                ? timeouts.withoutLeader()
                : Outcome.failed(timeouts.of(request.startNanos));
    }

    /** Refuses new proposals. */
    public void close() {
        closed = true;
    }

    /** Fails all pending requests with {@link EtcdError#STOPPED}; their outcome is unknown. */
    public void stopped() {
        closed = true;
        for (Long id : pending.ids()) {
            answer(id, Outcome.failed(EtcdError.STOPPED));
        }
    }

    private Pending register(
            long id, @Nullable InternalRaftRequest request, int bytes, long reserved, Completion completion) {
        Pending waiting = new Pending(request, bytes, reserved, clock.nanos(), completion);
        pending.add(id, waiting);
        if (closed) {
            answer(id, Outcome.failed(EtcdError.STOPPED));
        }
        return waiting;
    }

    private @Nullable Pending remove(long id) {
        Pending waiting = pending.remove(id);
        if (waiting != null) {
            admission.release(waiting.reservedBytes);
        }
        return waiting;
    }

    /** Encodes a v2 request as etcd does, with explicit zeros for its scalar fields. */
    @SuppressWarnings("SelfSet") // setting a field to its default is what makes it be written
    private static byte[] encode(Request.Builder builder) {
        return builder.setMethod(builder.getMethod())
                .setPathBytes(builder.getPathBytes())
                .setValBytes(builder.getValBytes())
                .setDir(builder.getDir())
                .setPrevValueBytes(builder.getPrevValueBytes())
                .setPrevIndex(builder.getPrevIndex())
                .setExpiration(builder.getExpiration())
                .setWait(builder.getWait())
                .setSince(builder.getSince())
                .setRecursive(builder.getRecursive())
                .setSorted(builder.getSorted())
                .setQuorum(builder.getQuorum())
                .setTime(builder.getTime())
                .setStream(builder.getStream())
                .build()
                .toByteArray();
    }
}
