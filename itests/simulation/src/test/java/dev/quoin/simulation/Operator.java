package dev.quoin.simulation;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.raft.Raft;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.ClusterRequests;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.rpc.etcdserverpb.Member;
import dev.quoin.rpc.etcdserverpb.MemberAddRequest;
import dev.quoin.rpc.etcdserverpb.MemberListRequest;
import dev.quoin.rpc.etcdserverpb.MemberListResponse;
import dev.quoin.rpc.etcdserverpb.MemberPromoteRequest;
import dev.quoin.rpc.etcdserverpb.MemberRemoveRequest;
import dev.quoin.rpc.raftpb.ConfChange;
import dev.quoin.rpc.raftpb.ConfChangeType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Adds, promotes and removes members. What it asked for may or may not have happened, so it looks at the list of members
 * again and again, starts machines that are in it and wipes those that no longer are, or say so: one that joined by the list
 * of a member that lagged took the id of an earlier life, and joins again.
 */
final class Operator {

    private static final int LOOK_MILLIS_MAX = 300;
    private static final int VOTERS_MIN = 3;
    private static final int VOTERS_MAX = 5;

    private final World world;
    private final Random random;
    private final Set<Machine> members = new HashSet<>();
    private final Set<Machine> former = new HashSet<>();
    private final Set<Long> promoted = new HashSet<>();
    private final Set<Long> removed = new HashSet<>();
    private boolean hurried;
    private boolean listed;
    private long question;

    Operator(World world, List<Machine> initialMembers, Random random) {
        this.world = world;
        this.random = random;
        members.addAll(initialMembers);
    }

    /** Looks after the members, and changes them unless there is peace. */
    void start() {
        // Each look discards the answer to the last one, for which a follower may need four round trips.
        int millisMax = LOOK_MILLIS_MAX + 4 * (int) world.network().roundTripMillisMax();
        world.scheduler().afterMillis(1 + random.nextInt(millisMax), () -> {
            look();
            start();
        });
    }

    /** Whether everything in the list runs, and nothing else. */
    boolean settled() {
        return listed
                && world.machines().stream().allMatch(machine -> machine.inService() == members.contains(machine));
    }

    /** Looks at once, and changes something. */
    void changeNow() {
        hurried = true;
        look();
    }

    /** What was acknowledged holds. */
    void require(Set<Long> voters, Set<Long> learners) {
        boolean undone = promoted.stream().anyMatch(learners::contains)
                || removed.stream().anyMatch(id -> voters.contains(id) || learners.contains(id));
        if (undone) {
            throw Violation.MEMBERSHIP.found("promoted " + promoted + ", removed " + removed + ", but there are voters "
                    + voters + " and learners " + learners + "\n" + world);
        }
    }

    /** Has the next list be read again. */
    void forget() {
        listed = false;
    }

    /** An answer counts only until the next question: lists that cross on their way would undo each other. */
    private void look() {
        Machine asked = world.anyInService(random);
        if (world.leader() == null && asked.member() != null) {
            startThoseIn(asked.member().members());
        }
        long number = ++question;
        ask(
                asked,
                cluster -> cluster.list(
                        Caller.LOCAL,
                        MemberListRequest.newBuilder().setLinearizable(true).build(),
                        reply(response -> {
                            if (number == question) {
                                reconcile(response);
                            }
                        })));
    }

    /** Who was added and does not run yet may be the one that a majority lacks, and without one there is no other list. */
    private void startThoseIn(Map<Long, List<String>> list) {
        Set<Machine> listed = list.values().stream()
                .map(urls -> java.util.Objects.requireNonNull(world.machineAt(urls)))
                .collect(Collectors.toSet());
        for (Machine machine : world.machines()) {
            if (listed.contains(machine) && !machine.inService()) {
                machine.commission(initialCluster(listed), "existing");
            }
        }
    }

    private void ask(Machine machine, Consumer<ClusterRequests> question) {
        MemberProcess process = machine.process();
        if (process != null) {
            world.scheduler().at(world.scheduler().now() + world.network().latency(), process, () -> {
                if (machine.member() != null) {
                    question.accept(machine.member().cluster());
                }
            });
        }
    }

    private <T> Reply<T> reply(Consumer<T> answered) {
        return new Reply<>() {
            @Override
            public void done(T response) {
                world.scheduler().after(world.network().latency(), () -> answered.accept(response));
            }

            @Override
            public void failed(MemberException failure) {
                // The list will show whether anything came of it.
            }
        };
    }

    private void reconcile(MemberListResponse response) {
        List<Member> list = response.getMembersList();
        Set<Machine> now = list.stream().map(this::machine).collect(Collectors.toSet());
        members.clear();
        members.addAll(now);
        listed = true;
        for (Machine machine : world.machines()) {
            if (machine.inService() && (machine.removed() || !now.contains(machine))) {
                machine.decommission();
                former.add(machine);
            } else if (!machine.inService() && now.contains(machine)) {
                machine.commission(initialCluster(now), "existing");
            }
        }
        if (!world.peace() && complete() && (hurried || random.nextBoolean())) {
            hurried = false;
            change(list);
        }
    }

    /**
     * Whether everybody in the list has joined. Who adds one after the other before, or while the cluster has no version and
     * takes nobody in, may be left without a majority for good, in etcd too.
     */
    private boolean complete() {
        Machine leader = world.leader();
        return leader != null
                && leader.member() != null
                && !leader.member().clusterVersion().isEmpty()
                && members.stream().allMatch(Machine::hasRun);
    }

    private Machine machine(Member member) {
        return java.util.Objects.requireNonNull(world.machineAt(member.getPeerURLsList()));
    }

    private static String initialCluster(Set<Machine> list) {
        return list.stream()
                .map(machine -> machine.name() + "=" + machine.peerUrl())
                .collect(Collectors.joining(","));
    }

    /** Asks for one of the changes that are possible now. */
    private void change(List<Member> list) {
        List<Member> learners = list.stream().filter(Member::getIsLearner).toList();
        List<Machine> spares = world.machines().stream()
                .filter(machine -> !machine.inService() && !members.contains(machine))
                .toList();
        int voters = list.size() - learners.size();
        List<Runnable> possible = new ArrayList<>();
        if (voters > VOTERS_MIN) {
            possible.add(() -> remove(any(list).getID()));
        }
        if (voters < VOTERS_MAX && !spares.isEmpty()) {
            possible.add(() -> add(any(spares), random.nextInt(3) > 0));
        }
        if (!learners.isEmpty()) {
            possible.add(() -> promote(any(learners).getID()));
        }
        if (!possible.isEmpty()) {
            any(possible).run();
        }
    }

    private <T> T any(List<T> list) {
        return list.get(random.nextInt(list.size()));
    }

    private void remove(long id) {
        MemberRemoveRequest request = MemberRemoveRequest.newBuilder().setID(id).build();
        ask(
                world.anyInService(random),
                cluster -> cluster.remove(Caller.LOCAL, request, reply(done -> {
                    world.tally().count(Fault.MEMBER_REMOVED);
                    removed.add(id);
                    forget();
                })));
    }

    private void promote(long id) {
        MemberPromoteRequest request =
                MemberPromoteRequest.newBuilder().setID(id).build();
        ask(
                world.anyInService(random),
                cluster -> cluster.promote(Caller.LOCAL, request, reply(done -> {
                    world.tally().count(Fault.LEARNER_PROMOTED);
                    promoted.add(id);
                    forget();
                })));
    }

    private void add(Machine spare, boolean learner) {
        MemberAddRequest request = MemberAddRequest.newBuilder()
                .addPeerURLs(spare.peerUrl())
                .setIsLearner(learner)
                .build();
        ask(
                world.anyInService(random),
                cluster -> cluster.add(Caller.LOCAL, request, reply(done -> {
                    world.tally().count(former.contains(spare) ? Fault.MEMBER_ADDED_AGAIN : Fault.MEMBER_ADDED);
                    forget();
                })));
    }

    /** Whether a member that starts has to apply a promotion that was acknowledged before. */
    boolean replaysPromotion(Raft raft) {
        return raft.firstIndex() <= raft.committed()
                && raft.entries(raft.firstIndex(), raft.committed() + 1).stream()
                        .filter(entry -> entry.type() == EntryType.CONF_CHANGE)
                        .anyMatch(this::isPromotion);
    }

    private boolean isPromotion(Entry entry) {
        try {
            ConfChange change = ConfChange.parseFrom(entry.data());
            return change.getType() == ConfChangeType.ConfChangeAddNode && promoted.contains(change.getNodeId());
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }
}
