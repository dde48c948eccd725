package dev.quoin.server.service.kv;

import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.membership.DefaultRetention;
import dev.quoin.server.membership.WriteCounters;
import dev.quoin.server.proposal.Proposals;
import dev.quoin.server.service.MemberContext;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Chooses {@code auto} as the {@link DefaultRetention} of a store that is founded with {@code --members}, in an application or in an OSGi
 * container. It never does so for history that another default has kept. Any thread.
 */
final class RetentionChoice {
    private final MemberContext member;
    private final Proposals proposals;
    private final AtomicBoolean due = new AtomicBoolean();

    RetentionChoice(MemberContext member, Proposals proposals) {
        this.member = member;
        this.proposals = proposals;
    }

    /**
     * Call it when the member has caught up, and before it takes a write.
     *
     * @param foundedFromList whether the cluster was founded with {@code --members}, and this member has that flag. Release 1.5.0 has
     *     compacted such a cluster too, but has left no record
     */
    void decide(boolean foundedFromList) {
        MemberOptions options = member.options();
        boolean joins = options.initialClusterState().equals("existing")
                || member.dependencies().discovery().joinSettings().isSet();
        boolean isNew = member.keyValues().revision() <= WriteCounters.NEW.revision();
        due.set(foundedFromList || (options.compaction().hosted() && isNew && !joins));
        propose();
    }

    /** Proposes the record if that is due, which it is again after a failure. */
    void propose() {
        if (!member.membership().defaultRetention().isAuto() && due.compareAndSet(true, false)) {
            proposals.propose(DefaultRetention.entry(), outcome -> due.set(outcome.failure() != null));
        }
    }
}
