package dev.quoin.server.status;

import dev.quoin.api.status.Problem;
import dev.quoin.rpc.etcdserverpb.AlarmMember;
import dev.quoin.rpc.etcdserverpb.AlarmType;
import dev.quoin.server.apply.Alarms;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MemberIds;
import java.util.Collection;
import java.util.List;

/** Words the cluster's active alarms as problems. */
public final class AlarmProblems {
    private AlarmProblems() {}

    public static List<Problem> of(Collection<AlarmMember> alarms, Collection<ClusterMember> members) {
        return alarms.stream()
                .filter(alarm -> alarm.getAlarm() == AlarmType.NOSPACE || alarm.getAlarm() == AlarmType.CORRUPT)
                .map(alarm -> Problem.Code.ALARM.with("the alarm " + Alarms.name(alarm) + " is active on "
                        + name(alarm.getMemberID(), members) + ", so " + advice(alarm.getAlarm())))
                .toList();
    }

    private static String name(long id, Collection<ClusterMember> members) {
        return members.stream()
                .filter(member -> member.id() == id && member.started())
                .map(ClusterMember::name)
                .findFirst()
                .orElse(MemberIds.hex(id));
    }

    private static String advice(AlarmType type) {
        return type == AlarmType.NOSPACE
                ? "writes are refused; delete keys, compact, defragment each member, and then disarm the alarm"
                : "the members' data differs; replace the affected member as recovery.md describes";
    }
}
