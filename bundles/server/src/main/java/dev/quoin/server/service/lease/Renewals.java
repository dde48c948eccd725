package dev.quoin.server.service.lease;

import dev.quoin.api.env.Clock;
import dev.quoin.api.mvcc.Lessor;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.server.proposal.ReadIndexes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Renews leases on the leader. The client is answered only after a read index has confirmed that this member still led at the
 * renewal: a leader that was cut off or paused may not know of a successor, under which the lease may have expired. The answer
 * also waits for the entry that clears the lease's checkpoint, from which the next leader would start.
 *
 * <p>If a confirmation takes over a tenth of the TTL, the lease is renewed once more. A failed one counts in
 * {@code etcd_server_read_indexes_failed_total}.
 */
public final class Renewals {

    /** A confirmation is slow if it takes longer than the time to live divided by this. */
    private static final int SLOW_CONFIRMATION_DIVISOR = 10;

    private final Supplier<Lessor> lessor;
    private final LessorTerm primacy;
    private final ReadIndexes reads;
    private final LeaseCheckpoints checkpoints;
    private final Clock clock;
    private final OverdueLeases overdue;

    public Renewals(
            Supplier<Lessor> lessor, LessorTerm primacy, ReadIndexes reads, LeaseCheckpoints checkpoints, Clock clock) {
        this.clock = clock;
        this.checkpoints = checkpoints;
        this.lessor = lessor;
        this.primacy = primacy;
        this.reads = reads;
        this.overdue = new OverdueLeases(lessor, clock);
    }

    /** Returns what decides between these renewals and the expiry of leases. */
    OverdueLeases overdue() {
        return overdue;
    }

    /**
     * Renews a lease now.
     *
     * @param renewed takes the time to live in seconds, 0 if there is no such lease; any thread
     * @param unconfirmed takes the reason why the renewal was not confirmed; any thread
     * @return a task that requests the confirmation and then calls one of the two callbacks; null if this member is not the
     *     primary
     */
    public @Nullable Runnable renew(long id, LongConsumer renewed, Consumer<MemberException> unconfirmed) {
        Consumer<@Nullable MemberException> answer = extend(id, renewed, unconfirmed);
        return answer == null ? null : () -> reads.whenLinearizable(answer);
    }

    /**
     * Renews one or more leases now, with one confirmation for all.
     *
     * @param done takes the result for each lease, as {@link RenewalBatches} defines it; any thread
     */
    public void renewAll(long[] ids, Consumer<long[]> done) {
        long[] results = new long[ids.length];
        AtomicInteger missing = new AtomicInteger(ids.length);
        List<Consumer<@Nullable MemberException>> answers = new ArrayList<>(ids.length);
        for (int i = 0; i < ids.length; i++) {
            int index = i;
            boolean known = knows(ids[i]);
            LongConsumer result = value -> {
                // A grant that a follower had acknowledged may have been applied here only during the confirmation.
                results[index] = value == 0 && !known && knows(ids[index]) ? RenewalBatches.UNCONFIRMED : value;
                if (missing.decrementAndGet() == 0) {
                    done.accept(results);
                }
            };
            Consumer<@Nullable MemberException> answer =
                    extend(ids[i], result, failure -> result.accept(RenewalBatches.UNCONFIRMED));
            if (answer == null) {
                result.accept(RenewalBatches.UNCONFIRMED);
            } else {
                answers.add(answer);
            }
        }
        if (!answers.isEmpty()) {
            reads.whenLinearizable(failure -> answers.forEach(answer -> answer.accept(failure)));
        }
    }

    /** Whether this member has applied a lease's grant, and not its revocation. */
    public boolean knows(long id) {
        return lessor.get().lookup(id) != null;
    }

    /** Whether this member renews leases. A new leader does so once it has applied the first entry of its term. */
    boolean isPrimary() {
        return primacy.term() != LessorTerm.NONE;
    }

    /** Extends a lease, and returns the callback for the read index that confirms it; null if this member is not the primary. */
    private @Nullable Consumer<@Nullable MemberException> extend(
            long id, LongConsumer renewed, Consumer<MemberException> unconfirmed) {
        long term = primacy.term();
        long ttl = term == LessorTerm.NONE ? -1 : overdue.renew(id);
        if (ttl < 0) {
            return null;
        }
        long extendedNanos = clock.nanos();
        Consumer<@Nullable MemberException> answer = failure -> {
            if (failure != null) {
                unconfirmed.accept(failure);
            } else if (!primacy.still(term)) {
                unconfirmed.accept(new MemberException(EtcdError.LEADER_CHANGED));
            } else {
                extendAgainIfSlow(id, ttl, extendedNanos);
                // A revocation that an earlier leader proposed may have been applied only now.
                renewed.accept(lessor.get().lookup(id) == null ? 0 : ttl);
            }
        };
        return failure -> {
            if (failure == null && ttl > 0) {
                checkpoints.clear(term, id, ttl, answer);
            } else {
                answer.accept(failure);
            }
        };
    }

    /**
     * Renews the lease a second time if the confirmation was slow. Clients count the time until their next renewal from the response.
     * Among distant members, the confirmation would use up so much of a short lease that the next renewal came too late.
     */
    private void extendAgainIfSlow(long id, long ttl, long extendedNanos) {
        if (ttl > 0 && clock.nanos() - extendedNanos > TimeUnit.SECONDS.toNanos(ttl) / SLOW_CONFIRMATION_DIVISOR) {
            overdue.renew(id);
        }
    }
}
