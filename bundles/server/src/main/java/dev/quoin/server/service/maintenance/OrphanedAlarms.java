package dev.quoin.server.service.maintenance;

import dev.quoin.rpc.etcdserverpb.AlarmMember;
import dev.quoin.rpc.etcdserverpb.AlarmType;
import dev.quoin.server.apply.Alarms;
import dev.quoin.server.membership.Conditions;
import dev.quoin.server.membership.Conditions.Condition;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.proposal.NoSpaceAlarm;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Disarms a {@linkplain Alarms#temporary temporary} NOSPACE alarm whose own member cannot do so: that member has left the
 * cluster, or it does not answer while a quorum has room. Every member runs this on its timer's thread, because the leader may
 * be etcd, which does not know which alarms are temporary.
 *
 * <p>An alarm stays until an operator disarms it if only members of etcd received it, or if it was stored without the mark
 * and its member is gone. The others cannot tell such an alarm from the quota's.
 */
public final class OrphanedAlarms implements Runnable {

    public static final long INTERVAL_MILLIS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(OrphanedAlarms.class);

    private final Alarms alarms;
    private final Membership membership;
    private final Conditions conditions;
    private final NoSpaceAlarm noSpace;
    private CompletableFuture<?> round = CompletableFuture.allOf();
    private List<String> warned = List.of();

    public OrphanedAlarms(Alarms alarms, Membership membership, Conditions conditions, NoSpaceAlarm noSpace) {
        this.alarms = alarms;
        this.membership = membership;
        this.conditions = conditions;
        this.noSpace = noSpace;
    }

    @Override
    public void run() {
        if (round.isDone()) {
            List<AlarmMember> raised = alarms.get(AlarmType.NOSPACE);
            warnOfLasting(raised);
            round = CompletableFuture.allOf(
                    raised.stream().filter(alarms::temporary).map(this::check).toArray(CompletableFuture<?>[]::new));
        }
    }

    private CompletableFuture<Boolean> check(AlarmMember alarm) {
        if (membership.member(alarm.getMemberID()) == null) {
            // A remaining member that is full raises its own alarm.
            return disarm(alarm);
        }
        return conditions
                .absentFromQuorumWithout(alarm.getMemberID(), Condition.LOW_SPACE)
                .thenCompose(over ->
                        over && alarms.temporary(alarm) ? disarm(alarm) : CompletableFuture.completedFuture(false));
    }

    private CompletableFuture<Boolean> disarm(AlarmMember alarm) {
        LOG.atInfo()
                .addKeyValue("from", MemberIds.hex(alarm.getMemberID()))
                .log("the member whose disk or heap was full is removed or down; disarming its alarm NOSPACE");
        CompletableFuture<Boolean> disarmed = new CompletableFuture<>();
        noSpace.disarm(alarm.getMemberID(), outcome -> disarmed.complete(outcome.failure() == null));
        return disarmed;
    }

    /** An alarm that is not marked as temporary may be the quota's, which only an operator disarms. */
    private void warnOfLasting(List<AlarmMember> raised) {
        List<String> owners = raised.stream()
                .filter(alarm -> !alarms.temporary(alarm) && membership.removed(alarm.getMemberID()))
                .map(alarm -> MemberIds.hex(alarm.getMemberID()))
                .toList();
        if (!owners.isEmpty() && !owners.equals(warned)) {
            LOG.atWarn()
                    .addKeyValue("from", owners)
                    .log("a removed member's alarm NOSPACE still refuses writes; run 'etcdctl alarm disarm'");
        }
        warned = owners;
    }
}
