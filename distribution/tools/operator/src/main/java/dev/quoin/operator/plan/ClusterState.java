package dev.quoin.operator.plan;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What one pass observed. A member, its pod and its claim have the same name.
 *
 * @param size the desired number of members
 * @param bootstrapped whether the status records that the cluster once had a quorum
 * @param quorum whether a linearizable read succeeded. If so, {@code members} is current; otherwise it may be stale or
 *     empty
 * @param claims without those that are being deleted
 * @param timedOut the members that have been unhealthy for too long; see {@link UnhealthyTimer}
 */
public record ClusterState(
        int size,
        boolean bootstrapped,
        boolean quorum,
        List<Member> members,
        Map<String, Pod> pods,
        Map<String, Claim> claims,
        Set<Feature> features,
        Set<String> timedOut,
        Findings findings) {

    /** What all members support. */
    public enum Feature {
        /** etcd 3.3 and later. */
        LEADER_TRANSFER,
        /** etcd 3.4 and later. */
        LEARNERS
    }

    /**
     * An entry of etcd's member list.
     *
     * @param started whether it has ever joined
     * @param healthy a voter served a linearizable read; a learner knows the leader
     * @param foreign whether its peer URL is not that of a pod of this cluster
     */
    public record Member(
            String name, long id, boolean learner, boolean started, boolean healthy, boolean leader, boolean foreign) {
        /** Added, but not yet a working voter. */
        public boolean pending() {
            return learner || !started;
        }
    }

    /** What is true of a pod. */
    public enum Flag {
        READY,
        /** It has ended and will not be restarted. */
        FAILED,
        TERMINATING,
        UNSCHEDULABLE,
        /** It is unschedulable because of other pods, so that the end of one may make room for it. */
        CROWDED_OUT,
        /** Its containers have not started yet. */
        PENDING,
        /** The etcd container has exited and waits for its restart. */
        CRASHING,
        /** It is crashing, and was restarted more than once. A new member may exit once before its name resolves. */
        CRASH_LOOP,
        /** The etcd container has recently run out of memory. It may be running again. */
        OUT_OF_MEMORY,
        /** Its containers are being created, or the etcd container runs and has not been ready since it started. */
        STARTING,
        /** Not ready, or terminating, for longer than the unhealthy timeout, with or without a quorum. */
        OVERDUE,
        /** The etcd container runs, and has failed its probe for longer than the timeout that applies to it. */
        STALLED,
        /** Its image or policy differs from the spec. */
        OUTDATED,
        /** Its policy differs from the spec, so that a new pod on its claim would differ from it. */
        OLD_POLICY,
        /** It would start a new cluster if it found no data. */
        SEED,
        /** It was created on an existing claim. */
        RESTARTED,
        /** Its readiness gate is closed. */
        GATED,
        /** Its readiness gate is open. A pod that an earlier operator has created may have no gate. */
        GATE_OPEN,
        /** Its gate was closed again, because its member is about to be removed. */
        LEAVING,
        /** It is leaving, and Services have had the time to stop sending it new connections. */
        DRAINED
    }

    /**
     * A member's pod.
     *
     * @param peers the names in its {@code --initial-cluster}
     * @param defragmentationDue since when it is due; null if it is not
     */
    public record Pod(
            Set<Flag> flags, Set<String> peers, @Nullable Instant defragmentationDue) {
        public boolean is(Flag flag) {
            return flags.contains(flag);
        }

        public boolean alive() {
            return !is(Flag.FAILED) && !is(Flag.TERMINATING);
        }

        /** Whether it cannot start, and the spec has changed since it was created. */
        boolean needsNewPolicy() {
            return alive()
                    && is(Flag.OLD_POLICY)
                    && (is(Flag.UNSCHEDULABLE) || (is(Flag.OVERDUE) && (is(Flag.PENDING) || is(Flag.CRASHING))));
        }
    }

    /**
     * A member's PersistentVolumeClaim.
     *
     * @param seed whether it was created for this cluster's first member
     * @param bound false if it has no volume yet, and so no data
     */
    public record Claim(boolean seed, boolean bound, boolean outdated) {}

    public static int majority(int voters) {
        return voters / 2 + 1;
    }

    /** The voters that have joined. */
    public List<Member> active() {
        return members.stream().filter(member -> !member.pending()).toList();
    }

    /** The members that count for the quorum. Before etcd 3.4 that includes one that has not joined yet. */
    public List<Member> voters() {
        return members.stream().filter(member -> !member.learner()).toList();
    }

    public boolean is(Member member, Flag flag) {
        Pod pod = pods.get(member.name());
        return pod != null && pod.is(flag);
    }

    /** Whether a member is healthy and reports no failed readiness check. */
    public boolean serves(Member member) {
        return member.healthy()
                && findings.checks()
                        .getOrDefault(member.name(), MemberChecks.PASSED)
                        .failures()
                        .isEmpty();
    }

    /**
     * Whether a voter may be shut down before it is removed. A member that shuts down sends its connected clients elsewhere, while
     * one that was removed fails their requests. The others must be a quorum without it, and its claim must be there to restart it.
     */
    public boolean mayStopFirst(Step.RemoveMember removal) {
        Member member = removal.member();
        long others = active().stream()
                .filter(other -> other.healthy() && !other.equals(member))
                .count();
        return removal.cause() != Step.Cause.DEAD
                && !member.pending()
                && !member.leader()
                && pods.containsKey(member.name())
                && claims.containsKey(member.name())
                && others >= majority(voters().size());
    }

    /** Both the operator and the kubelet have seen it fail for the whole timeout. */
    boolean overdue(Member member) {
        return timedOut.contains(member.name()) && is(member, Flag.OVERDUE);
    }

    /** The claims that belong to no member. Only meaningful with a quorum. */
    public List<String> formerClaims() {
        return claims.keySet().stream()
                .filter(name ->
                        members.stream().noneMatch(member -> member.name().equals(name)))
                .toList();
    }

    ClusterState withTimedOut(Set<String> names) {
        return new ClusterState(size, bootstrapped, quorum, members, pods, claims, features, names, findings);
    }

    /** Returns this state with the pods and claims as another spec sees them. What was found against this spec is left out. */
    public ClusterState withPodsOf(ClusterState other) {
        Findings.Rejection rejection =
                new Findings.Rejection(findings.rejection().memberId(), "");
        Findings kept = new Findings(findings.checks(), findings.alarms(), rejection, Findings.V2Data.SAFE, true);
        return new ClusterState(
                size, bootstrapped, quorum, members, other.pods, other.claims, features, timedOut, kept);
    }

    public boolean upgrading() {
        return active().stream().anyMatch(member -> is(member, Flag.OUTDATED));
    }

    /** The name of a member, or its ID in hexadecimal if it is not listed. */
    public String nameOf(long id) {
        return members.stream()
                .filter(member -> member.id() == id)
                .map(Member::name)
                .findFirst()
                .orElseGet(() -> Long.toHexString(id));
    }
}
