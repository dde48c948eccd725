package dev.quoin.operator.plan;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a pass has found out about a cluster, beyond its membership and its pods.
 *
 * @param checks by member name, without the members that did not answer
 * @param deploymentOptional whether the spec lets members serve without the cluster's deployment
 */
public record Findings(
        Map<String, MemberChecks> checks,
        List<Alarm> alarms,
        Rejection rejection,
        V2Data v2Data,
        boolean deploymentOptional) {
    /** Whether the cluster serves v2 data that members of the spec's level would not serve. */
    public enum V2Data {
        SAFE,
        /** No member has answered the question. */
        UNKNOWN,
        AT_RISK
    }

    /** An alarm of etcd, such as NOSPACE. The member that raised it may have left the cluster. */
    public record Alarm(long memberId, String type) {}

    /**
     * The last {@link Step.Reject}.
     *
     * @param reason why no other new member is tried; empty once the spec has changed
     */
    public record Rejection(long memberId, String reason) {
        public static final Rejection NONE = new Rejection(0, "");
    }

    Optional<Alarm> alarmOf(long memberId) {
        return alarms.stream().filter(alarm -> alarm.memberId() == memberId).findFirst();
    }
}
