package dev.quoin.operator.cluster;

import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.model.InvalidSpecException;
import dev.quoin.operator.plan.ClusterState;
import dev.quoin.operator.plan.ClusterState.Member;
import dev.quoin.operator.plan.Step;
import dev.quoin.operator.runtime.Events;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Executes one step and records its events. */
final class StepRunner {
    private final Observation seen;
    private final ClusterState state;
    private final ClusterObjects objects;
    private final EtcdAdmin etcd;
    private final Events events;
    private final EtcdCluster cluster;
    private final MemberPods template;

    StepRunner(Observation seen, ClusterState state, ClusterObjects objects, EtcdAdmin etcd, Events events) {
        this.seen = seen;
        this.state = state;
        this.objects = objects;
        this.etcd = etcd;
        this.events = events;
        this.cluster = seen.cluster();
        this.template = new MemberPods(cluster, seen.spec());
    }

    /** Does nothing for steps that concern only the status. */
    void run(Step step, Instant now) throws IOException, InvalidSpecException {
        if (step instanceof Step.Bootstrap bootstrap) {
            bootstrap(bootstrap.claim());
        } else if (step instanceof Step.SealSeed seal) {
            if (seen.claims().containsKey(seal.name())) {
                objects.annotate(claim(seal.name()), Map.of(Labels.FOUNDING, "false"));
            }
            objects.annotate(pod(seal.name()), Map.of(Labels.CLUSTER_STATE, "existing"));
        } else if (step instanceof Step.AddMember add) {
            add(add.learner());
        } else if (step instanceof Step.StartMember start) {
            start(start.name());
        } else if (step instanceof Step.Promote promote) {
            etcd.promote(via(), promote.member().id());
            events.normal(
                    cluster, "Member Promoted", "Learner " + promote.member().name() + " promoted to a voter");
        } else if (step instanceof Step.OpenGate gate) {
            objects.openGate(pod(gate.name()), now);
        } else if (step instanceof Step.CloseGate gate) {
            objects.closeGate(pod(gate.name()), now);
        } else if (step instanceof Step.RestartMember restart) {
            objects.create(template.restarted(claim(restart.name()), peers()));
            events.normal(cluster, "Member Restarted", "Member " + restart.name() + " restarted on its volume");
        } else if (step instanceof Step.MoveLeader move) {
            etcd.moveLeader(via(), move.to().id());
        } else if (step instanceof Step.RemoveMember remove) {
            String name = remove.member().name();
            // If etcd has refused the removal before, it may do so for good.
            if (state.mayStopFirst(remove)
                    && Labels.annotation(claim(name), Labels.REMOVED).isEmpty()) {
                objects.stop(pod(name));
            }
            remove(remove.member(), remove.cause());
        } else if (step instanceof Step.Reject reject) {
            String rejection =
                    Long.toHexString(reject.member().id()) + " " + Labels.generation(cluster) + " " + reject.reason();
            objects.annotate(cluster, Map.of(Labels.REJECTED, rejection));
            remove(reject.member(), Step.Cause.UNNEEDED);
        } else if (step instanceof Step.Disarm disarm) {
            etcd.disarm(via(), disarm.alarm());
            events.normal(
                    cluster, "Alarm Disarmed", "Alarm " + disarm.alarm().type() + " of a removed new member disarmed");
        } else if (step instanceof Step.DeletePod delete) {
            objects.delete(pod(delete.name()));
        } else if (step instanceof Step.DeleteClaim delete) {
            release(delete.name());
        } else if (step instanceof Step.Defragment defragment) {
            defragment(defragment.name(), now);
        }
    }

    private void bootstrap(@Nullable String claim) throws InvalidSpecException {
        String name = claim == null ? template.newName() : claim;
        validateNewMember();
        boolean onClaim =
                ensureClaim(name, Map.of(Labels.SEED, cluster.getMetadata().getUid(), Labels.FOUNDING, "true"));
        objects.create(template.seed(name, UUID.randomUUID().toString(), onClaim));
        added(name);
        if (!onClaim) {
            events.warning(
                    cluster,
                    "No Volume Claim",
                    "The data is in an emptyDir, and is lost with the pods; to keep it, set"
                            + " spec.pod.persistentVolumeClaimSpec");
        }
    }

    private void add(boolean learner) throws IOException, InvalidSpecException {
        seen.checkVersionChange();
        validateNewMember();
        String name = template.newName();
        etcd.add(via(), template.peerUrl(name), learner);
        added(name);
        if (!learner) {
            // A new voter counts for the quorum at once, and the next pass may wait for probes to time out.
            start(name);
        }
    }

    private void start(String name) {
        objects.create(template.joining(name, peers(), ensureClaim(name, Map.of())));
    }

    private void added(String name) {
        events.normal(cluster, "New Member Added", "New member " + name + " added to cluster");
    }

    /** Finds out that a pod could not be created or could not start before its member is added. */
    private void validateNewMember() throws InvalidSpecException {
        objects.ensureMemberSecrets(seen.spec());
        String name = template.newName();
        Optional<PersistentVolumeClaim> claim = template.claim(name);
        if (claim.isPresent()) {
            objects.validate(claim.get(), "spec.pod.persistentVolumeClaimSpec");
        }
        objects.validate(template.joining(name, List.of(), claim.isPresent()), "spec.pod");
    }

    /** Returns whether the member has a claim. One that an interrupted attempt left is used in any case. */
    private boolean ensureClaim(String name, Map<String, String> annotations) {
        PersistentVolumeClaim existing = seen.claims().get(name);
        if (existing != null) {
            objects.annotate(existing, template.annotations());
            return true;
        }
        Optional<PersistentVolumeClaim> wanted = template.claim(name);
        wanted.ifPresent(claim -> {
            claim.getMetadata().getAnnotations().putAll(annotations);
            objects.create(claim);
        });
        return wanted.isPresent();
    }

    private void remove(Member member, Step.Cause cause) throws IOException {
        String name = member.name();
        if (seen.claims().containsKey(name)) {
            objects.annotate(claim(name), Map.of(Labels.REMOVED, "true"));
        }
        etcd.remove(via(), member.id());
        if (member.pending() && seen.claims().containsKey(name)) {
            objects.delete(claim(name));
        }
        if (cause == Step.Cause.DEAD) {
            events.normal(cluster, "Replacing Dead Member", "The dead member " + name + " is being replaced");
        } else if (cause == Step.Cause.OUTDATED) {
            String from = Labels.annotation(pod(name), Labels.VERSION);
            String to = seen.spec().version();
            String change = from.equals(to) ? "to the changed spec" : "from " + from + " to " + to;
            events.normal(cluster, "Member Upgraded", "Member " + name + " upgraded " + change);
        }
        events.normal(cluster, "Member Removed", "Existing member " + name + " removed from the cluster");
    }

    /** A claim whose member the operator did not remove may hold the data of another cluster of this name. */
    private void release(String name) {
        PersistentVolumeClaim claim = claim(name);
        if (claim.getSpec().getVolumeName() == null
                || !Labels.annotation(claim, Labels.REMOVED).isEmpty()) {
            objects.delete(claim);
        } else {
            objects.retain(claim);
            events.warning(
                    cluster,
                    "Claim Retained",
                    "Claim " + name + " belongs to no member; delete it if its data is not needed");
        }
    }

    /** The attempt is recorded first: one that fails or hangs waits for the next scheduled time. */
    private void defragment(String name, Instant now) {
        objects.annotate(pod(name), Map.of(Labels.DEFRAGMENTED, now.toString()));
        try {
            etcd.defragment(name);
            events.normal(cluster, "Member Defragmented", "Member " + name + " defragmented");
        } catch (IOException e) {
            events.warning(cluster, "Defragmentation Failed", "Member " + name + ": " + e.getMessage());
        }
    }

    /** The leader if it is healthy, else another healthy voter. */
    private String via() throws IOException {
        return state.active().stream()
                .filter(Member::healthy)
                .max(Comparator.comparing(Member::leader))
                .orElseThrow(() -> new IOException("no member is healthy; check the members' pods and their logs"))
                .name();
    }

    private Set<String> peers() {
        Set<String> peers = new TreeSet<>();
        state.members().forEach(member -> peers.add(member.name()));
        if (peers.isEmpty()) {
            peers.addAll(state.claims().keySet());
        }
        return peers;
    }

    private Pod pod(String name) {
        return Objects.requireNonNull(seen.pods().get(name), name);
    }

    private PersistentVolumeClaim claim(String name) {
        return Objects.requireNonNull(seen.claims().get(name), name);
    }
}
