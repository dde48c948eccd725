package dev.quoin.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.operator.plan.ClusterState.Feature;
import dev.quoin.operator.plan.ClusterState.Flag;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** A model of Kubernetes and etcd that executes steps and checks their safety against what is really stored. */
final class SimulatedCluster {
    /** In ticks. */
    static final int TIMEOUT = 10;

    static final int STARTUP_TIMEOUT = 5 * TIMEOUT;

    /** A data directory. It holds all writes up to its index, or nothing at index 0. */
    static final class Disk {
        long index;
    }

    static final class Member {
        boolean learner;
        boolean started;
        long seenHealthy;
    }

    static final class Pod {
        final Set<Flag> flags = EnumSet.noneOf(Flag.class);
        Set<String> peers = Set.of();
        Disk disk = new Disk();

        /** The generation of its image, which a pod on an existing claim takes from that. */
        int spec;

        /** The generation of its policy. */
        int policy;

        boolean running;
        long startedAt;
        long loadedAt;
        boolean hung;
        boolean due;
        long readyAt;
        long drainedAt;

        /** Its node is down until then. */
        long returnsAt;
    }

    record Claim(Disk disk, int spec, boolean seed) {}

    final Map<String, Member> members = new TreeMap<>();
    final Map<String, Pod> pods = new TreeMap<>();
    final Map<String, Claim> claims = new TreeMap<>();
    final SimulatedDefects specs = new SimulatedDefects(this);
    final Set<Feature> features;
    final Random random;
    int size;
    boolean volumes;

    /** The generation of image and policy. A negative one has a wrong image if it is odd, and else suits no node. */
    int spec;

    /** Pods of a policy before this generation are killed for memory when they start. */
    int enoughMemory;

    /** Pods of a policy before this generation run, but reach no peer. */
    int validCertificates;

    /** The ticks from a member's start until it serves. */
    int loadTime;

    /** Each pod needs a node of its own. */
    int nodes = Integer.MAX_VALUE;

    /** The most claims that the API server accepts. */
    int quota = Integer.MAX_VALUE;

    long time;
    UnhealthyTimer timer = new UnhealthyTimer();
    boolean bootstrapped;
    long committed;
    private String leader = "";
    private ClusterState observed;
    private int names;
    private long term;
    private long lastWithoutQuorum;
    private final Set<String> formerVoters = new TreeSet<>();

    SimulatedCluster(Random random, Set<Feature> features) {
        this.random = random;
        this.features = features;
    }

    boolean up(String name) {
        Pod pod = pods.get(name);
        return pod != null
                && pod.running
                && !pod.hung
                && time >= Math.max(pod.returnsAt, pod.loadedAt)
                && Math.abs(pod.policy) >= validCertificates
                && members.containsKey(name);
    }

    private static boolean wrongImage(Pod pod) {
        return pod.spec < 0 && pod.spec % 2 != 0;
    }

    private boolean starting(Pod pod) {
        return pod.running && pod.readyAt < pod.startedAt;
    }

    /** Whether only a new pod, with a later policy, can serve. */
    private boolean doomed(Pod pod) {
        return Math.abs(pod.policy) < Math.max(enoughMemory, validCertificates);
    }

    List<String> voters() {
        return members.keySet().stream()
                .filter(name -> !members.get(name).learner)
                .toList();
    }

    boolean quorum() {
        return voters().stream().filter(this::up).count() > voters().size() / 2;
    }

    /** Whether a majority of the voters has a disk that a pod can still use. */
    boolean majorityHasData() {
        long withData = voters().stream()
                .filter(name -> claims.containsKey(name)
                        || (!members.get(name).started && canStartAfresh(name))
                        || (pods.containsKey(name) && alive(pods.get(name)) && !doomed(pods.get(name))))
                .count();
        return withData > voters().size() / 2;
    }

    /** The operator keeps a new voter's pod once that has run: it may hold the only usable copy of an acknowledged write. */
    private boolean canStartAfresh(String name) {
        Pod pod = pods.get(name);
        return pod == null
                || !alive(pod)
                || !doomed(pod)
                || voters().size() == 2
                || flags(name, pod).contains(Flag.PENDING);
    }

    private static boolean alive(Pod pod) {
        return !pod.flags.contains(Flag.FAILED) && !pod.flags.contains(Flag.TERMINATING);
    }

    private boolean latestWriteIsStored() {
        return Stream.concat(
                        claims.values().stream().map(Claim::disk),
                        pods.values().stream().filter(SimulatedCluster::alive).map(pod -> pod.disk))
                .anyMatch(disk -> disk.index == committed);
    }

    /** Lets some time pass: pods start and end, a leader is elected, a write commits. */
    void tick() {
        time++;
        pods.values().removeIf(pod -> pod.flags.contains(Flag.TERMINATING) && random.nextBoolean());
        pods.forEach((name, pod) -> {
            if (!pod.running && alive(pod) && random.nextBoolean()) {
                start(name, pod);
            }
            if (pod.flags.contains(Flag.LEAVING) && time >= pod.drainedAt) {
                pod.flags.add(Flag.DRAINED);
            }
            if (up(name) && quorum() && !pod.flags.contains(Flag.GATED)) {
                pod.readyAt = time;
                pod.flags.remove(Flag.OVERDUE);
            } else if (time > pod.readyAt + TIMEOUT) {
                pod.flags.add(Flag.OVERDUE);
            }
        });
        if (!quorum()) {
            lastWithoutQuorum = time;
            leader = "";
            return;
        }
        if (!up(leader)) {
            term++;
            List<String> candidates = voters().stream().filter(this::up).toList();
            leader = candidates.get(random.nextInt(candidates.size()));
        }
        // No client knows a cluster before its status says that it runs.
        committed += bootstrapped ? 1 : 0;
        members.forEach((name, member) -> {
            if (up(name)) {
                member.started = true;
                specs.applyWrite(name);
                pods.get(name).disk.index = committed;
            }
        });
    }

    private void start(String name, Pod pod) {
        pod.flags.removeAll(Set.of(Flag.UNSCHEDULABLE, Flag.CROWDED_OUT));
        if (pods.values().stream().filter(other -> other.running).count() >= nodes) {
            pod.flags.addAll(Set.of(Flag.UNSCHEDULABLE, Flag.CROWDED_OUT));
        } else if (pod.policy < 0 && pod.policy % 2 == 0) {
            pod.flags.add(Flag.UNSCHEDULABLE);
        } else if (wrongImage(pod)) {
            return;
        } else if (Math.abs(pod.policy) < enoughMemory) {
            pod.flags.add(Flag.CRASHING);
        } else if (pod.flags.contains(Flag.SEED) && pod.disk.index == 0) {
            assertThat(committed).as("writes before an empty start").isZero();
            members.clear();
            members.put(name, new Member());
            pod.running = true;
        } else if (members.containsKey(name)) {
            pod.running = pod.disk.index > 0 || pod.peers.equals(members.keySet());
            if (pod.running) {
                pod.flags.remove(Flag.CRASHING);
            } else {
                pod.flags.add(Flag.CRASHING);
            }
        } else {
            // A member that was removed exits when it is started on the claim that was kept.
            pod.flags.add(Flag.CRASHING);
        }
        pod.startedAt = time;
        pod.loadedAt = time + loadTime;
    }

    /** Ends a pod as an eviction or a deletion does. */
    void end(String name, Flag how) {
        pods.get(name).flags.add(how);
        pods.get(name).running = false;
        if (how == Flag.TERMINATING) {
            pods.get(name).readyAt = time;
            pods.get(name).flags.remove(Flag.OVERDUE);
        }
    }

    /** How the operator's calls to running members end during an observation. */
    enum Calls {
        ALL_ANSWERED,
        SOME_TIME_OUT
    }

    /** How far the operator gets with a step. If it is killed, only the first of two requests takes effect. */
    enum Execution {
        COMPLETE,
        OPERATOR_KILLED
    }

    /** Returns what the operator sees if all running members answer. */
    ClusterState observe() {
        return observe(Calls.ALL_ANSWERED);
    }

    ClusterState observe(Calls calls) {
        List<String> answering = members.keySet().stream()
                .filter(name -> up(name) && !(calls == Calls.SOME_TIME_OUT && random.nextInt(3) == 0))
                .toList();
        boolean listed = answering.stream().anyMatch(voters()::contains);
        List<ClusterState.Member> list = new ArrayList<>();
        members.forEach((name, member) -> list.add(new ClusterState.Member(
                name,
                name.hashCode(),
                member.learner,
                member.started,
                quorum() && answering.contains(name),
                name.equals(leader),
                false)));
        Map<String, ClusterState.Pod> podStates = new TreeMap<>();
        pods.forEach((name, pod) ->
                podStates.put(name, new ClusterState.Pod(flags(name, pod), pod.peers, pod.due ? Instant.EPOCH : null)));
        Map<String, ClusterState.Claim> claimStates = new TreeMap<>();
        claims.forEach((name, claim) -> claimStates.put(
                name, new ClusterState.Claim(claim.seed(), claim.disk().index > 0, claim.spec() != spec)));
        boolean quorum = listed && quorum() && up(leader);
        if (quorum) {
            answering.forEach(name -> members.get(name).seenHealthy = time);
        }
        ClusterState state = new ClusterState(
                size,
                bootstrapped,
                quorum,
                listed ? list : List.of(),
                podStates,
                claimStates,
                features,
                Set.of(),
                specs.findings(answering));
        specs.checkStatus(state);
        observed = state;
        return timer.observe(
                state,
                term,
                Instant.ofEpochSecond(time),
                Duration.ofSeconds(TIMEOUT),
                Duration.ofSeconds(STARTUP_TIMEOUT));
    }

    private Set<Flag> flags(String name, Pod pod) {
        Set<Flag> flags = EnumSet.copyOf(pod.flags);
        boolean late = starting(pod) ? time > pod.startedAt + STARTUP_TIMEOUT : flags.contains(Flag.OVERDUE);
        Map.of(
                        Flag.PENDING,
                        wrongImage(pod) || flags.contains(Flag.UNSCHEDULABLE),
                        Flag.OUTDATED,
                        pod.spec != spec || pod.policy != spec,
                        Flag.OLD_POLICY,
                        pod.policy != spec,
                        Flag.READY,
                        up(name) && quorum() && !flags.contains(Flag.GATED),
                        Flag.GATE_OPEN,
                        !flags.contains(Flag.GATED),
                        Flag.STARTING,
                        starting(pod),
                        Flag.STALLED,
                        pod.running && time >= pod.returnsAt && late)
                .forEach((flag, holds) -> {
                    if (holds) {
                        flags.add(flag);
                    }
                });
        return flags;
    }

    /** Executes a step, and checks that it costs neither the quorum nor the last copy of the data. */
    void apply(Step step, Execution execution) {
        boolean killed = execution == Execution.OPERATOR_KILLED;
        boolean hadQuorum = quorum();
        boolean hadData = latestWriteIsStored();
        boolean secondVoter = step.equals(new Step.AddMember(false)) && members.size() == 1;
        boolean needsClaim = step instanceof Step.AddMember
                || (step instanceof Step.StartMember start && !claims.containsKey(start.name()));
        if (volumes && needsClaim && claims.size() >= quota) {
            return;
        }
        specs.apply(step, killed);
        boolean stopsFirst = step instanceof Step.RemoveMember removal && observed.mayStopFirst(removal);
        if (stopsFirst) {
            end(((Step.RemoveMember) step).member().name(), Flag.TERMINATING);
        }
        if (!(stopsFirst && killed) && !applyToEtcd(step, killed)) {
            applyToKubernetes(step, killed);
        }
        if (hadQuorum && !secondVoter) {
            assertThat(quorum()).as("quorum after %s", step).isTrue();
        }
        if (hadData && committed > 0) {
            assertThat(latestWriteIsStored()).as("last copy after %s", step).isTrue();
        }
        assertThat(members.values().stream().filter(member -> member.learner || !member.started))
                .as("joining members")
                .hasSizeLessThan(2);
    }

    private boolean applyToEtcd(Step step, boolean killed) {
        if (step instanceof Step.AddMember add) {
            assertThat(add.learner()).isEqualTo(features.contains(Feature.LEARNERS));
            assertThat(members.keySet()).as("members before one is added").allMatch(this::up);
            Member member = new Member();
            member.learner = add.learner();
            members.put(newName(), member);
        } else if (step instanceof Step.Promote promote) {
            String name = promote.member().name();
            // etcd refuses a learner that lags.
            members.get(name).learner = pods.get(name).disk.index != committed || !members.get(name).started;
        } else if (step instanceof Step.MoveLeader move) {
            assertThat(features).contains(Feature.LEADER_TRANSFER);
            leader = move.to().name();
            term++;
        } else if (step instanceof Step.RemoveMember remove) {
            checkRemoval(remove.member().name(), remove.cause());
            members.remove(remove.member().name());
            if (!remove.member().pending()) {
                formerVoters.add(remove.member().name());
            } else if (!killed) {
                claims.remove(remove.member().name());
            }
        } else if (step instanceof Step.Defragment defragment) {
            assertThat(members.keySet()).as("members before a defragmentation").allMatch(this::up);
            pods.get(defragment.name()).due = false;
        } else {
            return false;
        }
        return true;
    }

    private void checkRemoval(String name, Step.Cause cause) {
        assertThat(quorum()).as("quorum before a removal").isTrue();
        if (cause == Step.Cause.DEAD
                && (claims.containsKey(name) || (pods.containsKey(name) && alive(pods.get(name))))) {
            assertThat(time - Math.max(lastWithoutQuorum, members.get(name).seenHealthy))
                    .as("the time that %s had to return to a quorum", name)
                    .isGreaterThan(pods.containsKey(name) && starting(pods.get(name)) ? STARTUP_TIMEOUT : TIMEOUT);
        }
        if (cause == Step.Cause.OUTDATED && name.equals(leader)) {
            assertThat(features).as("the leader transfers leadership first").doesNotContain(Feature.LEADER_TRANSFER);
            assertThat(voters())
                    .as("the leader is last")
                    .allMatch(other -> other.equals(name)
                            || !up(other)
                            || !flags(other, pods.get(other)).contains(Flag.OUTDATED));
        }
    }

    private void applyToKubernetes(Step step, boolean killed) {
        if (step instanceof Step.Bootstrap bootstrap) {
            assertThat(committed).as("writes before a bootstrap").isZero();
            create(bootstrap.claim() == null ? newName() : bootstrap.claim(), Flag.SEED, killed);
        } else if (step instanceof Step.StartMember start) {
            create(start.name(), Flag.GATED, killed);
        } else if (step instanceof Step.RestartMember restart) {
            Claim claim = claims.get(restart.name());
            addPod(restart.name(), Flag.RESTARTED, claim.spec(), claim.disk());
        } else if (step instanceof Step.RecordBootstrap) {
            bootstrapped |= !killed;
        } else if (step instanceof Step.SealSeed seal) {
            pods.get(seal.name()).flags.remove(Flag.SEED);
        } else if (step instanceof Step.OpenGate gate) {
            assertThat(observed.members())
                    .noneMatch(it -> it.learner() && it.name().equals(gate.name()));
            pods.get(gate.name()).flags.removeAll(Set.of(Flag.GATED, Flag.LEAVING, Flag.DRAINED));
        } else if (step instanceof Step.CloseGate gate) {
            pods.get(gate.name()).flags.addAll(Set.of(Flag.GATED, Flag.LEAVING));
            pods.get(gate.name()).drainedAt = time + 2;
        } else if (step instanceof Step.DeletePod delete) {
            Pod pod = pods.get(delete.name());
            if (bootstrapped
                    && members.containsKey(delete.name())
                    && members.get(delete.name()).started
                    && alive(pod)) {
                assertThat(claims).as("claims when a member's pod is deleted").containsKey(delete.name());
                assertThat(pod.running && time < pod.loadedAt)
                        .as("whether %s is still loading", delete.name())
                        .isFalse();
            }
            end(delete.name(), Flag.TERMINATING);
        } else if (step instanceof Step.DeleteClaim delete) {
            if (committed > 0) {
                assertThat(members).as("members when a claim is deleted").doesNotContainKey(delete.name());
            }
            if (formerVoters.contains(delete.name())
                    && claims.get(delete.name()).disk().index > 0) {
                assertThat(voters().stream().filter(name -> up(name) && pods.get(name).disk.index == committed))
                        .as("voters that have caught up when a former voter's claim is deleted")
                        .hasSizeGreaterThanOrEqualTo(size);
            }
            claims.remove(delete.name());
        }
    }

    private void create(String name, Flag flag, boolean killed) {
        Disk disk = claims.containsKey(name) ? claims.get(name).disk() : new Disk();
        if (volumes || claims.containsKey(name)) {
            claims.put(name, new Claim(disk, spec, flag == Flag.SEED));
        }
        if (!killed) {
            addPod(name, flag, spec, disk);
        }
    }

    private void addPod(String name, Flag flag, int podSpec, Disk disk) {
        assertThat(pods).doesNotContainKey(name);
        Pod pod = new Pod();
        pod.flags.addAll(List.of(flag, Flag.GATED));
        pod.spec = podSpec;
        pod.policy = spec;
        pod.readyAt = time;
        pod.disk = disk;
        pod.peers = new TreeSet<>(members.keySet());
        pods.put(name, pod);
    }

    private String newName() {
        return random.nextInt(10) + "-" + names++;
    }
}
