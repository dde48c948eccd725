package dev.quoin.operator.cluster;

import dev.quoin.operator.model.ClusterSpec;
import dev.quoin.operator.model.Schedule;
import dev.quoin.operator.plan.ClusterState;
import dev.quoin.operator.plan.ClusterState.Flag;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads from a pod what the planner needs. */
final class PodStates {
    private static final String INITIAL_CLUSTER = "--initial-cluster=";

    private static final Pattern CROWDED = Pattern.compile("anti-affinity|topology spread|Insufficient|Too many pods");

    /** The reasons for which a container waits while nothing has failed. */
    private static final Pattern CREATING = Pattern.compile("ContainerCreating|PodInitializing");

    /** Twice the longest delay with which the kubelet restarts a container. */
    private static final Duration RECENT = Duration.ofMinutes(10);

    /** How long kube-proxy gets to notice that a pod is not ready. Kubernetes does not tell when it has. */
    private static final Duration DRAIN = Duration.ofSeconds(5);

    /** Applies instead if the kubelet does not report the closed gate, or its clock is ahead. */
    private static final Duration DRAIN_MAX = Duration.ofSeconds(30);

    private PodStates() {}

    static ClusterState.Pod of(Pod pod, ClusterSpec spec, MemberPods template, Instant now) {
        Set<Flag> flags = EnumSet.noneOf(Flag.class);
        Instant created = time(pod.getMetadata().getCreationTimestamp(), now);
        boolean ready = isTrue(pod, "Ready");
        boolean hasGate = pod.getSpec().getReadinessGates().stream()
                .anyMatch(it -> Labels.VOTER_GATE.equals(it.getConditionType()));
        for (Flag flag : Flag.values()) {
            boolean holds =
                    switch (flag) {
                        case READY -> ready;
                        case FAILED -> phase(pod).equals("Failed") || phase(pod).equals("Succeeded");
                        case PENDING -> phase(pod).equals("Pending");
                        case TERMINATING -> pod.isMarkedForDeletion();
                        case UNSCHEDULABLE -> unschedulable(pod).isPresent();
                        case CROWDED_OUT ->
                            unschedulable(pod).filter(PodStates::crowdedOut).isPresent();
                        case CRASHING ->
                            status(pod).getContainerStatuses().stream().anyMatch(PodStates::crashing);
                        case CRASH_LOOP ->
                            status(pod).getContainerStatuses().stream()
                                    .anyMatch(it -> crashing(it) && it.getRestartCount() > 1);
                        case OUT_OF_MEMORY -> recentlyOutOfMemory(pod, now);
                        case STARTING -> !ready && starting(pod, now);
                        case OVERDUE ->
                            !ready && now.isAfter(downSince(pod, now).plusSeconds(spec.unhealthyTimeoutInSecond()));
                        case STALLED -> !ready && stalled(pod, spec, now);
                        case OUTDATED -> template.outdated(pod);
                        case OLD_POLICY -> template.oldPolicy(pod);
                        case SEED ->
                            Labels.annotation(pod, Labels.CLUSTER_STATE).equals("new");
                        case RESTARTED ->
                            !Labels.annotation(pod, Labels.RESTARTED).isEmpty();
                        case GATED -> hasGate && !isTrue(pod, Labels.VOTER_GATE);
                        case GATE_OPEN -> hasGate && isTrue(pod, Labels.VOTER_GATE);
                        case LEAVING -> leavingSince(pod).isPresent();
                        case DRAINED -> drained(pod, now);
                    };
            if (holds) {
                flags.add(flag);
            }
        }
        Instant defragmented = time(Labels.annotation(pod, Labels.DEFRAGMENTED), created);
        return new ClusterState.Pod(flags, peers(pod), due(spec.defragmentation(), defragmented, now));
    }

    private static Optional<Instant> leavingSince(Pod pod) {
        return condition(pod, Labels.VOTER_GATE)
                .filter(gate -> Labels.LEAVING.equals(gate.getReason()))
                .map(gate -> time(gate.getLastTransitionTime(), Instant.EPOCH));
    }

    private static boolean drained(Pod pod, Instant now) {
        boolean unrouted =
                !isTrue(pod, "Ready") && !now.isBefore(downSince(pod, now).plus(DRAIN));
        return leavingSince(pod)
                .filter(since -> !now.isBefore(since.plus(unrouted ? DRAIN : DRAIN_MAX)))
                .isPresent();
    }

    /** Whether the etcd container has ended, or has yet to start. */
    static boolean stopped(Pod pod) {
        return status(pod).getContainerStatuses().stream()
                .noneMatch(it -> EtcdContainer.NAME.equals(it.getName())
                        && it.getState() != null
                        && it.getState().getRunning() != null);
    }

    /** When a pod stopped being ready, or was deleted: its successor on the claim is worth waiting for. */
    private static Instant downSince(Pod pod, Instant now) {
        ObjectMeta metadata = pod.getMetadata();
        if (pod.isMarkedForDeletion()) {
            return time(metadata.getDeletionTimestamp(), now)
                    .minusSeconds(Objects.requireNonNullElse(metadata.getDeletionGracePeriodSeconds(), 0L));
        }
        Instant created = time(metadata.getCreationTimestamp(), now);
        return condition(pod, "Ready")
                .map(ready -> time(ready.getLastTransitionTime(), created))
                .orElse(created);
    }

    private static boolean starting(Pod pod, Instant now) {
        if (pod.isMarkedForDeletion() || unschedulable(pod).isPresent()) {
            return false;
        }
        if (phase(pod).equals("Pending")) {
            return containers(pod).noneMatch(PodStates::failed);
        }
        return unreadyContainerStart(pod, now)
                .filter(started -> !downSince(pod, now).isAfter(started))
                .isPresent();
    }

    private static boolean stalled(Pod pod, ClusterSpec spec, Instant now) {
        return unreadyContainerStart(pod, now)
                .map(started -> starting(pod, now)
                        ? started.plusSeconds(spec.startupTimeoutInSecond())
                        : downSince(pod, now).plusSeconds(spec.unhealthyTimeoutInSecond()))
                .filter(now::isAfter)
                .isPresent();
    }

    /** When the etcd container started, if it runs and is not ready. A container on a lost node stays ready. */
    private static Optional<Instant> unreadyContainerStart(Pod pod, Instant now) {
        return status(pod).getContainerStatuses().stream()
                .filter(it -> EtcdContainer.NAME.equals(it.getName()) && !Objects.equals(it.getReady(), true))
                .findFirst()
                .map(ContainerStatus::getState)
                .map(ContainerState::getRunning)
                .map(running -> time(running.getStartedAt(), now));
    }

    private static Stream<ContainerStatus> containers(Pod pod) {
        return Stream.concat(
                status(pod).getInitContainerStatuses().stream(), status(pod).getContainerStatuses().stream());
    }

    private static boolean failed(ContainerStatus container) {
        ContainerState state = Objects.requireNonNullElseGet(container.getState(), ContainerState::new);
        return state.getWaiting() != null
                ? !CREATING.matcher(String.valueOf(state.getWaiting().getReason()))
                        .matches()
                : state.getTerminated() != null
                        && !Objects.equals(state.getTerminated().getExitCode(), 0);
    }

    /** The scheduler's message. */
    private static Optional<String> unschedulable(Pod pod) {
        return condition(pod, "PodScheduled")
                .filter(it -> "Unschedulable".equals(it.getReason()))
                .map(it -> String.valueOf(it.getMessage()));
    }

    /** Preemption is "not helpful" on a node where the pod would not fit without the other pods either. */
    private static boolean crowdedOut(String message) {
        return CROWDED.matcher(message).find()
                && (message.contains("No preemption victims") || !message.contains("Preemption is not helpful"));
    }

    static String phase(Pod pod) {
        return Objects.requireNonNullElse(status(pod).getPhase(), "Pending");
    }

    /** The image that the operator asked for: an admission webhook may rewrite that of the container. */
    static String image(Pod pod) {
        String recorded = Labels.annotation(pod, Labels.IMAGE);
        return recorded.isEmpty() ? etcd(pod).map(Container::getImage).orElse("") : recorded;
    }

    private static Optional<Container> etcd(Pod pod) {
        return pod.getSpec().getContainers().stream()
                .filter(container -> EtcdContainer.NAME.equals(container.getName()))
                .findFirst();
    }

    private static Set<String> peers(Pod pod) {
        return etcd(pod).stream()
                .flatMap(container -> container.getCommand().stream())
                .filter(argument -> argument.startsWith(INITIAL_CLUSTER))
                .flatMap(argument ->
                        Stream.of(argument.substring(INITIAL_CLUSTER.length()).split(",")))
                .map(peer -> peer.replaceFirst("=.*", ""))
                .collect(Collectors.toSet());
    }

    private static boolean crashing(ContainerStatus container) {
        return EtcdContainer.NAME.equals(container.getName())
                && Objects.requireNonNullElse(container.getRestartCount(), 0) > 0
                && (container.getState() == null || container.getState().getRunning() == null);
    }

    private static boolean recentlyOutOfMemory(Pod pod, Instant now) {
        return status(pod).getContainerStatuses().stream()
                .filter(it -> EtcdContainer.NAME.equals(it.getName()) && it.getLastState() != null)
                .flatMap(it -> Stream.ofNullable(it.getLastState().getTerminated()))
                .anyMatch(exit -> PodProblems.outOfMemory(exit)
                        && now.isBefore(time(exit.getFinishedAt(), now).plus(RECENT)));
    }

    private static @Nullable Instant due(@Nullable Schedule schedule, Instant last, Instant now) {
        Instant next = schedule == null ? Instant.MAX : schedule.next(last);
        return next.isAfter(now) ? null : next;
    }

    private static PodStatus status(Pod pod) {
        return Objects.requireNonNullElseGet(pod.getStatus(), PodStatus::new);
    }

    private static Optional<PodCondition> condition(Pod pod, String type) {
        return status(pod).getConditions().stream()
                .filter(condition -> type.equals(condition.getType()))
                .findFirst();
    }

    static boolean isTrue(Pod pod, String type) {
        return condition(pod, type).filter(it -> "True".equals(it.getStatus())).isPresent();
    }

    private static Instant time(@Nullable String text, Instant fallback) {
        try {
            return text == null || text.isEmpty() ? fallback : Instant.parse(text);
        } catch (DateTimeParseException e) {
            return fallback;
        }
    }
}
