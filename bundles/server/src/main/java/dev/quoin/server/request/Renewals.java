package dev.quoin.server.request;

import dev.quoin.api.mvcc.LeaseNotFoundException;
import dev.quoin.api.mvcc.Lessor;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Renews leases on the leader. The client is answered only after a read index has confirmed that this member still led at the
 * renewal: a leader that was cut off or paused may not know of a successor, under which the lease may have expired. The answer
 * also waits for the entry that clears the lease's checkpoint, from which the next leader would start.
 */
public final class Renewals {

    private final Supplier<Lessor> lessor;
    private final LessorTerm primacy;
    private final ReadIndexes reads;
    private final LeaseCheckpoints checkpoints;

    public Renewals(Supplier<Lessor> lessor, LessorTerm primacy, ReadIndexes reads, LeaseCheckpoints checkpoints) {
        this.checkpoints = checkpoints;
        this.lessor = lessor;
        this.primacy = primacy;
        this.reads = reads;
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
        long term = primacy.term();
        long ttl = term == LessorTerm.NONE ? -1 : ttlSeconds(id);
        if (ttl < 0) {
            return null;
        }
        Consumer<@Nullable MemberException> answer = failure -> {
            if (failure != null) {
                unconfirmed.accept(failure);
            } else if (!primacy.still(term)) {
                unconfirmed.accept(new MemberException(EtcdError.LEADER_CHANGED));
            } else {
                // A revocation that an earlier leader proposed may have been applied only now.
                renewed.accept(lessor.get().lookup(id) == null ? 0 : ttl);
            }
        };
        return () -> reads.whenLinearizable(failure -> {
            if (failure == null && ttl > 0) {
                checkpoints.clear(term, id, ttl, answer);
            } else {
                answer.accept(failure);
            }
        });
    }

    private long ttlSeconds(long id) {
        try {
            return lessor.get().renew(id);
        } catch (LeaseNotFoundException e) {
            return 0;
        }
    }
}
