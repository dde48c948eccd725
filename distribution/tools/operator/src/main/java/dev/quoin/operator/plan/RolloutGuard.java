package dev.quoin.operator.plan;

import dev.quoin.operator.plan.ClusterState.Flag;
import dev.quoin.operator.plan.ClusterState.Member;
import dev.quoin.operator.plan.MemberChecks.Content;
import dev.quoin.operator.plan.MemberChecks.Limit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Compares a new member with the outdated voters that it is to replace. A problem that all of those have too is no objection,
 * so that a rollout can repair a cluster that is already full. Outside a rollout there is never an objection.
 */
final class RolloutGuard {
    static final String V2_DATA =
            "the cluster has v2 keys or users, which are not served from level 3.6 on; move them to v3 and"
                    + " delete them (listings hide names that begin with _), or give them up with"
                    + " ETCD_V2_DEPRECATION=write-only-skip-check in spec.pod.etcdEnv";
    static final String V2_UNKNOWN =
            "waiting for a member to answer GET /v2/keys/, because v2 keys are not served from level 3.6 on; if the"
                    + " cluster has none that you need, set ETCD_V2_DEPRECATION=write-only-skip-check in spec.pod.etcdEnv";
    private static final String NO_DEPLOYMENT =
            "does not run the cluster's deployment, so its filters would end; use an image"
                    + " with deployments and keep the signer's key in spec.deployments, or give the deployment up with"
                    + " ETCD_DEPLOY_OPTIONAL=true in spec.pod.etcdEnv";

    /** From this fraction of its heap limit on, a Quoin member no longer counts as having room when its peers ask. */
    private static final double NEARLY_FULL = 7 / 8.0;

    /** Members with the same limits differ a little, since they are not asked at the same moment. */
    private static final double TOLERANCE = 0.02;

    /** What the planner does about an objection. */
    enum Response {
        WAIT,
        STOP,
        /** The member makes the whole cluster refuse writes, even as a learner, and so has to leave. */
        REJECT
    }

    record Objection(Member member, Response response, String reason) {}

    private final ClusterState state;
    private final Findings findings;
    private final List<Member> outdated;

    RolloutGuard(ClusterState state) {
        this.state = state;
        findings = state.findings();
        outdated = state.active().stream()
                .filter(member -> state.is(member, Flag.OUTDATED))
                .toList();
    }

    /** Why a member is no good successor. Its pod is not considered, since that cannot be ready before the member votes. */
    Optional<Objection> against(Member member) {
        if (outdated.isEmpty() || state.is(member, Flag.OUTDATED)) {
            return Optional.empty();
        }
        MemberChecks checks = checks(member);
        Optional<Limit> tight = Stream.of(Limit.values())
                .filter(limit -> checks.usage(limit) >= NEARLY_FULL)
                .filter(limit -> anyOutdated(old -> old.usage(limit) + TOLERANCE < checks.usage(limit)))
                .findFirst();
        Optional<Findings.Alarm> alarm = findings.alarmOf(member.id());
        if (tight.isPresent()) {
            boolean overQuota = tight.get() == Limit.QUOTA && checks.usage(Limit.QUOTA) >= 1;
            return object(
                    member,
                    overQuota || alarm.isPresent() ? Response.REJECT : Response.STOP,
                    noRoom(tight.get(), checks));
        }
        if (alarm.isPresent() && findings.alarms().size() == 1 && !anyOutdated(RolloutGuard::nearlyFull)) {
            return object(
                    member,
                    Response.REJECT,
                    "raised the alarm " + alarm.get().type() + "; check its quota, memory and volume in spec.pod");
        }
        if (state.is(member, Flag.OUT_OF_MEMORY)
                && outdated.stream().anyMatch(old -> !state.is(old, Flag.OUT_OF_MEMORY))) {
            return object(member, Response.STOP, "has run out of memory; raise spec.pod.resources.limits.memory");
        }
        if (findings.v2Data() == Findings.V2Data.AT_RISK) {
            return Optional.of(new Objection(member, Response.STOP, V2_DATA));
        }
        if (findings.v2Data() == Findings.V2Data.UNKNOWN) {
            return Optional.of(new Objection(member, Response.WAIT, V2_UNKNOWN));
        }
        Response unready = state.is(member, Flag.OVERDUE) ? Response.STOP : Response.WAIT;
        if (!findings.checks().containsKey(member.name())) {
            return object(member, unready, "does not answer /readyz and /metrics; see its log");
        }
        return checks.failures().entrySet().stream()
                .filter(failure -> anyOutdated(old -> !old.failures().containsKey(failure.getKey())))
                .findFirst()
                .flatMap(failure -> object(member, unready, "is not ready: " + failure.getValue()))
                .or(() -> lacksDeployment(checks) ? object(member, Response.STOP, NO_DEPLOYMENT) : Optional.empty());
    }

    private boolean lacksDeployment(MemberChecks checks) {
        return !findings.deploymentOptional()
                && !checks.has(Content.DEPLOYMENT)
                && anyOutdated(old -> old.has(Content.DEPLOYMENT));
    }

    /** The strongest objection to any new voter. Clients reach a voter only once its pod is ready. */
    Optional<Objection> againstVoters() {
        return state.active().stream()
                .flatMap(member -> against(member).or(() -> unreadyPod(member)).stream())
                .max(Comparator.comparing(Objection::response));
    }

    private Optional<Objection> unreadyPod(Member member) {
        if (state.is(member, Flag.READY)
                || state.is(member, Flag.OUTDATED)
                || outdated.stream().noneMatch(old -> state.is(old, Flag.READY) || state.is(old, Flag.LEAVING))) {
            return Optional.empty();
        }
        return object(
                member,
                state.is(member, Flag.STALLED) ? Response.STOP : Response.WAIT,
                "has a pod that is not ready; see kubectl describe pod");
    }

    private static Optional<Objection> object(Member member, Response response, String text) {
        return Optional.of(new Objection(member, response, "the new member " + member.name() + " " + text));
    }

    private MemberChecks checks(Member member) {
        return findings.checks().getOrDefault(member.name(), MemberChecks.PASSED);
    }

    private boolean anyOutdated(Predicate<MemberChecks> condition) {
        return outdated.stream().map(this::checks).anyMatch(condition);
    }

    private static boolean nearlyFull(MemberChecks checks) {
        return checks.usage().values().stream().anyMatch(usage -> usage >= NEARLY_FULL);
    }

    private static String noRoom(Limit limit, MemberChecks checks) {
        String takes = "the data takes " + Math.round(100 * checks.usage(limit)) + " % of ";
        return "has too little room: "
                + switch (limit) {
                    case QUOTA -> takes + "its quota; raise ETCD_QUOTA_BACKEND_BYTES in spec.pod.etcdEnv";
                    case HEAP -> takes + "what its heap allows; raise spec.pod.resources.limits.memory";
                    case DISK -> "its volume is nearly full; request more in spec.pod.persistentVolumeClaimSpec";
                };
    }
}
