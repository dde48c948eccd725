package dev.quoin.operator.plan;

import dev.quoin.operator.plan.ClusterState.Member;
import org.jspecify.annotations.Nullable;

/** One change to a cluster, or the reason for none. */
public sealed interface Step {
    /** The cluster matches the spec. */
    record Done() implements Step {}

    /** Nothing can be done yet. */
    record Wait(String reason) implements Step {}

    /** The rollout would make the cluster worse. It goes on when the cause ends or the spec changes. */
    record Stop(String reason) implements Step {}

    /**
     * Removes a new member that has raised an alarm or is about to, and records that for {@link Disarm}.
     *
     * @param reason why the rollout stops until the spec changes; empty if it has changed already
     */
    record Reject(Member member, String reason) implements Step {}

    /** Disarms the alarm that a rejected member has left. */
    record Disarm(Findings.Alarm alarm) implements Step {}

    /** Too few members have their data to form a quorum again. */
    record QuorumLost() implements Step {}

    /** Creates the first member, on the named claim if an interrupted attempt left one. */
    record Bootstrap(@Nullable String claim) implements Step {}

    /** Writes to the status that the cluster has had a quorum. */
    record RecordBootstrap() implements Step {}

    /** Keeps the first member from starting a new cluster if it should lose its data directory. */
    record SealSeed(String name) implements Step {}

    /** Adds a member to etcd's list. Its pod follows with {@link StartMember}. */
    record AddMember(boolean learner) implements Step {}

    /** Creates the claim and pod of a member that has not joined yet. */
    record StartMember(String name) implements Step {}

    record Promote(Member member) implements Step {}

    /** Lets the pod of a voter become ready. */
    record OpenGate(String name) implements Step {}

    /** Takes the pod of a voter that is about to be removed out of the client Service. */
    record CloseGate(String name) implements Step {}

    /** Creates a pod on its existing claim. */
    record RestartMember(String name) implements Step {}

    record MoveLeader(Member to) implements Step {}

    /**
     * Removes a member from etcd's list. Its pod and claim follow with {@link DeletePod} and {@link DeleteClaim}. The claim
     * of a member that never voted is deleted at once, so that failed attempts to join do not fill the storage. A voter that
     * {@link ClusterState#mayStopFirst may stop first} loses its pod just before.
     */
    record RemoveMember(Member member, Cause cause) implements Step {}

    record DeletePod(String name) implements Step {}

    /** A claim that may hold data is only taken out of the cluster, unless it was the operator that removed its member. */
    record DeleteClaim(String name) implements Step {}

    record Defragment(String name) implements Step {}

    /** Why a member is removed. */
    enum Cause {
        DEAD,
        OUTDATED,
        UNNEEDED
    }
}
