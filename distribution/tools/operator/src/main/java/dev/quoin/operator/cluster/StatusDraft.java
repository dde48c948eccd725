package dev.quoin.operator.cluster;

import dev.quoin.operator.model.ClusterStatus;
import dev.quoin.operator.model.ClusterStatus.Condition;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.plan.ClusterState;
import dev.quoin.operator.plan.ClusterState.Flag;
import dev.quoin.operator.plan.ClusterState.Member;
import dev.quoin.operator.plan.Planner;
import dev.quoin.operator.plan.Readiness;
import dev.quoin.operator.plan.Step;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The next status of a cluster. What a pass does not observe keeps its previous value. */
final class StatusDraft {
    static final String FAILED = "Failed";
    static final String INVALID_SPEC = "InvalidSpec";

    private static final String CREATING = "Creating";
    private static final String RUNNING = "Running";
    private static final String AVAILABLE = "Available";
    private static final String READY = "Ready";
    private static final String STOPPED = "RolloutStopped";
    private static final String RECOVERING = "Recovering";
    private static final String SCALING = "Scaling";
    private static final String UPGRADING = "Upgrading";
    private static final String STILL_CREATING = "Cluster creating";
    private static final String HAS_STOPPED = "the rollout has stopped: ";
    private static final int MESSAGE_CHARS_MAX = 1024;
    private static final int CLUSTER_IDS_MAX = 16;
    private static final int ALARMS_MAX = 32;

    private final EtcdCluster cluster;
    private final ClusterStatus previous;
    private final Instant now;
    private final Map<String, Condition> conditions;
    private String phase;
    private @Nullable String reason;
    private String keptClaims = "";
    private boolean paused;
    private int size;
    private ClusterStatus.@Nullable Members members;
    private int readyMembers;
    private @Nullable String leader;
    private @Nullable String currentVersion;
    private @Nullable String targetVersion;
    private @Nullable String restore;
    private boolean bootstrapped;
    private @Nullable String tls;
    private final List<String> clusterIds;
    private List<ClusterStatus.Alarm> alarms = List.of();
    private @Nullable String invalid;

    /** Null until the members were observed. */
    private @Nullable Readiness readiness;

    StatusDraft(EtcdCluster cluster, Instant now) {
        this.cluster = cluster;
        this.now = now;
        previous = Objects.requireNonNullElse(cluster.getStatus(), ClusterStatus.EMPTY);
        conditions = byType(previous);
        conditions.remove(INVALID_SPEC);
        if (previous.observedGeneration() != Labels.generation(cluster)) {
            conditions.remove(STOPPED);
        }
        bootstrapped = wasBootstrapped(previous);
        phase = bootstrapped ? Objects.requireNonNullElse(previous.phase(), RUNNING) : CREATING;
        size = previous.size();
        members = previous.members();
        readyMembers = previous.readyMembers();
        leader = previous.leader();
        currentVersion = previous.currentVersion();
        targetVersion = previous.targetVersion();
        tls = previous.tls();
        clusterIds = new ArrayList<>(Objects.requireNonNullElse(previous.clusterIDs(), List.of()));
    }

    /** A status that coreos's operator wrote has only the phase and the size. */
    static boolean wasBootstrapped(@Nullable ClusterStatus status) {
        return status != null && (status.bootstrapped() || RUNNING.equals(status.phase()) || status.size() > 0);
    }

    static Map<String, Condition> byType(ClusterStatus status) {
        Map<String, Condition> conditions = new TreeMap<>();
        if (status.conditions() != null) {
            status.conditions().forEach(condition -> conditions.put(String.valueOf(condition.type()), condition));
        }
        return conditions;
    }

    ClusterStatus previous() {
        return previous;
    }

    boolean bootstrapped() {
        return bootstrapped;
    }

    void paused(boolean value) {
        paused = value;
    }

    void reason(String text) {
        reason = shorten(text + keptClaims);
    }

    void invalid(String message) {
        invalid = message;
    }

    boolean isObserved() {
        return readiness != null;
    }

    /** Whether the rollout of the current spec has stopped. */
    boolean isStopped() {
        return conditions.containsKey(STOPPED);
    }

    static boolean stopped(ClusterStatus status) {
        return byType(status).containsKey(STOPPED);
    }

    /** Forgets the old members. The cluster counts as bootstrapped, so that it never starts empty after a restore. */
    void restoring(String id) {
        restore = id;
        bootstrapped = true;
        phase = CREATING;
        size = 0;
        members = null;
        readyMembers = 0;
        leader = null;
        tls = null;
        conditions.keySet().removeAll(Set.of(SCALING, UPGRADING, STOPPED));
        readiness = Readiness.unready("Restoring", "a restore is replacing the members");
        set(AVAILABLE, false, STILL_CREATING, null);
        set(RECOVERING, true, "Disaster recovery", "Majority is down. Recovering from backup");
    }

    void observed(Observation seen, ClusterState state, Step step) {
        if (state.quorum()) {
            bootstrapped = true;
            size = state.active().size();
            // The members' peer URLs show that the spec is the one that they run with.
            if (tls == null && state.members().stream().noneMatch(Member::foreign)) {
                tls = seen.spec().tls().mode();
            }
            seen.clusterId().ifPresent(this::clusterId);
            progress(seen, state);
            if (!state.formerClaims().isEmpty() && size < state.size()) {
                keptClaims =
                        "; the claims of removed members are kept until the cluster is complete, and can be deleted"
                                + " if their room is needed: " + String.join(", ", state.formerClaims());
            }
        }
        members(state);
        versions(seen);
        availability(state.quorum(), state.size(), step instanceof Step.QuorumLost);
        rollout(seen, state, step);
        readiness = Readiness.of(state);
        if (paused && !(step instanceof Step.Done) && !(step instanceof Step.QuorumLost)) {
            reason("the cluster does not match its spec, but is paused: set spec.paused to false");
        } else if (step instanceof Step.Wait wait) {
            // Without the namespace, the command could delete another cluster's pods of the same names.
            String kubectl = "kubectl -n " + cluster.getMetadata().getNamespace() + " delete ";
            reason(explain(seen, wait.reason().replace("kubectl delete ", kubectl)));
        } else if (step instanceof Step.Stop stop) {
            reason(stopMessage(seen, stop.reason()));
        } else if (step instanceof Step.Done && !readiness.ready()) {
            reason(explain(seen, readiness.message()));
        }
    }

    /** Takes only what does not depend on the spec. If no member could be asked, the pods' readiness probes stand in. */
    void observedWithoutSpec(Observation seen, ClusterState state) {
        if (!bootstrapped && state.pods().isEmpty()) {
            return;
        }
        members(state);
        conditions.keySet().removeAll(Set.of(SCALING, UPGRADING));
        boolean quorum = state.quorum();
        if (quorum) {
            size = state.active().size();
        } else if (seen.survey().reports().isEmpty()) {
            List<String> ready = state.pods().entrySet().stream()
                    .filter(pod -> pod.getValue().alive() && pod.getValue().is(Flag.READY))
                    .map(Map.Entry::getKey)
                    .toList();
            members(ready, new TreeSet<>(state.pods().keySet()));
            quorum = ready.size() >= ClusterState.majority(size);
        }
        availability(quorum, Integer.MAX_VALUE, !quorum && Planner.next(state) instanceof Step.QuorumLost);
    }

    /** A rollout stays stopped while a failing member is tried again, until it makes progress or the spec changes. */
    private void rollout(Observation seen, ClusterState state, Step step) {
        boolean resumed = step instanceof Step.AddMember
                && String.valueOf(previous.reason()).startsWith(HAS_STOPPED);
        if (step instanceof Step.Stop stop) {
            set(STOPPED, true, "Rollout stopped", stopMessage(seen, stop.reason()));
        } else if (step instanceof Step.RemoveMember retry && keepsExiting(state, retry.member())) {
            reason(stopMessage(seen, "the new member " + retry.member().name() + " keeps exiting"));
            set(STOPPED, true, "Rollout stopped", reason);
        } else if ((state.quorum() && !state.upgrading())
                || resumed
                || step instanceof Step.Promote
                || (step instanceof Step.RemoveMember remove && remove.cause() == Step.Cause.OUTDATED)) {
            conditions.remove(STOPPED);
        }
    }

    /** The timeout of a new member may end before the planner has seen a crash loop. */
    private static boolean keepsExiting(ClusterState state, Member member) {
        return state.upgrading() && state.is(member, Flag.CRASHING) && !state.is(member, Flag.OUTDATED);
    }

    private static String stopMessage(Observation seen, String cause) {
        return HAS_STOPPED + explain(seen, cause) + "; to go back, apply the previous spec";
    }

    private static String explain(Observation seen, String text) {
        return text + seen.problem(text).map(problem -> " (" + problem + ")").orElse("");
    }

    private void clusterId(String id) {
        clusterIds.remove(id);
        clusterIds.add(id);
        if (clusterIds.size() > CLUSTER_IDS_MAX) {
            clusterIds.remove(0);
        }
    }

    private void members(ClusterState state) {
        List<String> ready =
                state.active().stream().filter(state::serves).map(Member::name).toList();
        Set<String> unready =
                new TreeSet<>(state.quorum() ? Set.of() : state.pods().keySet());
        state.members().forEach(member -> unready.add(member.name()));
        members(ready, unready);
        alarms = state.findings().alarms().stream()
                .limit(ALARMS_MAX)
                .map(alarm -> new ClusterStatus.Alarm(alarm.type(), state.nameOf(alarm.memberId())))
                .toList();
        leader = state.members().stream()
                .filter(member -> member.leader() && state.quorum())
                .map(Member::name)
                .findFirst()
                .orElse(null);
    }

    private void members(List<String> ready, Set<String> unready) {
        ready.forEach(unready::remove);
        members = new ClusterStatus.Members(
                ready.isEmpty() ? null : ready, unready.isEmpty() ? null : List.copyOf(unready));
        readyMembers = ready.size();
    }

    private void versions(Observation seen) {
        Set<String> versions = seen.pods().values().stream()
                .filter(pod -> !pod.isMarkedForDeletion())
                .map(pod -> Labels.annotation(pod, Labels.VERSION))
                .collect(Collectors.toSet());
        if (versions.size() == 1) {
            currentVersion = versions.iterator().next();
        }
        String wanted = seen.spec().version();
        targetVersion = versions.stream().allMatch(wanted::equals) ? null : wanted;
    }

    private void progress(Observation seen, ClusterState state) {
        if (state.upgrading()) {
            set(
                    UPGRADING,
                    true,
                    "Cluster upgrading",
                    "upgrading to " + seen.spec().version());
        } else {
            conditions.remove(UPGRADING);
        }
        // An upgrade has one more member for a while.
        if (size < state.size() || size > state.size() + (state.upgrading() ? 1 : 0)) {
            String message = "Current cluster size: " + size + ", desired cluster size: " + state.size();
            set(SCALING, true, size < state.size() ? "Scaling up" : "Scaling down", message);
        } else {
            conditions.remove(SCALING);
        }
    }

    /** A new cluster is available once it has its size; from then on, whenever it has a quorum. */
    private void availability(boolean quorum, int wantedSize, boolean lost) {
        Condition before = conditions.get(AVAILABLE);
        boolean creating = before == null || STILL_CREATING.equals(before.reason());
        conditions.remove(RECOVERING);
        if (lost) {
            phase = FAILED;
            reason("lost quorum: too few members have their data; restore the cluster from a backup");
            set(AVAILABLE, false, "Quorum lost", reason);
            return;
        }
        phase = bootstrapped ? RUNNING : CREATING;
        if (creating && readyMembers < wantedSize) {
            set(AVAILABLE, false, STILL_CREATING, null);
        } else if (quorum) {
            set(AVAILABLE, true, "Cluster available", null);
        } else {
            set(AVAILABLE, false, "No quorum", null);
            set(RECOVERING, true, "Disaster recovery", "Majority is down. Waiting for members to restart");
        }
    }

    private void set(String type, boolean holds, String why, @Nullable String text) {
        String status = holds ? "True" : "False";
        String message = text == null ? null : shorten(text);
        Condition before = byType(previous).get(type);
        String updated = now.toString();
        String changed = updated;
        if (before != null && status.equals(before.status())) {
            changed = before.lastTransitionTime();
            if (why.equals(before.reason()) && Objects.equals(message, before.message())) {
                updated = before.lastUpdateTime();
            }
        }
        conditions.put(type, new Condition(type, status, updated, changed, why, message, Labels.generation(cluster)));
    }

    private static String shorten(String text) {
        return text.substring(0, Math.min(text.length(), MESSAGE_CHARS_MAX));
    }

    ClusterStatus build() {
        Condition stopped = conditions.get(STOPPED);
        if (invalid != null) {
            reason(invalid);
            set(INVALID_SPEC, true, "Invalid spec", invalid);
            set(READY, false, INVALID_SPEC, invalid);
            // A cluster that runs keeps its phase.
            phase = bootstrapped ? phase : FAILED;
        } else if (stopped != null) {
            set(READY, false, STOPPED, stopped.message());
        } else if (readiness == null) {
            set(READY, false, "Waiting", reason);
        } else {
            set(READY, readiness.ready(), readiness.reason(), readiness.message());
        }
        return new ClusterStatus(
                phase,
                reason,
                paused,
                List.copyOf(conditions.values()),
                size,
                cluster.getMetadata().getName() + "-client",
                EtcdContainer.CLIENT_PORT,
                members,
                currentVersion,
                targetVersion,
                readyMembers,
                leader,
                restore,
                bootstrapped,
                tls,
                clusterIds.isEmpty() ? null : List.copyOf(clusterIds),
                Labels.generation(cluster),
                alarms.isEmpty() ? null : alarms,
                "app=etcd," + Labels.CLUSTER + "=" + cluster.getMetadata().getName());
    }
}
