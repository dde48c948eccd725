package dev.quoin.simulation;

import com.google.protobuf.ByteString;
import dev.quoin.api.server.Caller;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.server.OpenedMember;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The invariant that while a majority of the list runs with one history and can reach each other, they serve. During a change, they must
 * be a majority of both the old and the new list. To serve is to answer a linearizable read, which needs a quorum and writes nothing.
 */
final class ServingMajority {
    private static final long CHECK_MILLIS = 1_000;
    private static final RangeRequest READ =
            RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();

    private final World world;
    private final OperatedCopies copies;

    /** For each member of such a majority, when it became one or last answered. */
    private final Map<OpenedMember, Long> owedSince = new HashMap<>();

    ServingMajority(World world, OperatedCopies copies) {
        this.world = world;
        this.copies = copies;
    }

    void start() {
        world.scheduler().afterMillis(CHECK_MILLIS, this::start);
        List<Machine> majority = majority();
        owedSince.keySet().retainAll(majority.stream().map(Machine::member).toList());
        long now = world.scheduler().nowMillis();
        for (Machine machine : majority) {
            if (now - owedSince.computeIfAbsent(machine.member(), member -> now) > OperatedCopies.NOTICE_MILLIS) {
                List<String> names = majority.stream().map(Machine::name).toList();
                throw Violation.MAJORITY_DOES_NOT_SERVE.found(
                        machine.name() + " does not serve, although " + names + " are a majority\n" + world);
            }
            read(machine);
        }
    }

    private void read(Machine machine) {
        OpenedMember member = machine.member();
        Answer<RangeResponse> answer = new Answer<>();
        Scheduler scheduler = world.scheduler();
        scheduler.at(scheduler.now(), machine.process(), () -> member.gated().range(Caller.LOCAL, READ, answer));
        var unused = answer.thenRun(() -> owedSince.replace(member, scheduler.nowMillis()));
    }

    private List<Machine> majority() {
        List<Machine> running = world.machines().stream()
                .filter(machine -> machine.member() != null && copies.runsAsListed(machine))
                .toList();
        return running.stream()
                .map(one -> running.stream()
                        .filter(other -> areTogether(one, other))
                        .toList())
                .filter(group ->
                        group.stream().allMatch(one -> group.stream().allMatch(other -> areTogether(one, other))))
                .filter(group -> isMajority(group, copies.listed()) && isMajority(group, copies.listedBefore()))
                .findFirst()
                .orElse(List.of());
    }

    private boolean areTogether(Machine one, Machine other) {
        return OperatedCopies.isOneHistory(one, other)
                && world.network().open(one, other)
                && world.network().open(other, one);
    }

    private static boolean isMajority(List<Machine> group, List<Machine> list) {
        return 2 * list.stream().filter(group::contains).count() > list.size();
    }
}
