package dev.quoin.simulation;

import static java.util.Objects.requireNonNull;

import dev.quoin.api.raft.Raft;
import dev.quoin.api.raft.Status;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.server.OpenedMember;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The invariant that a member answers each request in bounded time while it is connected to a quorum. A member counts as connected
 * while the leader replicates to it and to a majority of the voters, over reliable ways, and none of them is paused or slow. A
 * request is judged only if that holds from its arrival until its deadline.
 */
final class ResponseTimes {
    /** A follower's read waits for the read index before its own, and each takes two round trips. */
    private static final int ROUND_TRIPS_MAX = 5;
    /** For the remains of earlier faults: the retry of a lost read index, and a slow write that had already begun. */
    private static final long SLACK_MILLIS = 2_000;

    private static final long CHECK_MILLIS = 50;

    private record Request(Machine machine, Object description, Connection connection, long deadlineMillis) {}

    /** A request may be lost when any of these changes. */
    private record Connection(OpenedMember member, OpenedMember leader, long term, long disturbances) {}

    private final World world;
    private final Map<Reply<?>, Request> open = new LinkedHashMap<>();
    private long nextCheckMillis;

    ResponseTimes(World world) {
        this.world = world;
    }

    /** Wraps the reply to a request that arrives at a machine now. */
    <T> Reply<T> timed(Machine machine, Object description, Reply<T> reply) {
        Connection connection = connection(machine);
        if (connection == null) {
            return reply;
        }
        long bound = SLACK_MILLIS + ROUND_TRIPS_MAX * world.network().roundTripMillisMax();
        open.put(
                reply,
                new Request(machine, description, connection, world.scheduler().nowMillis() + bound));
        return new Reply<>() {
            @Override
            public void done(T response) {
                open.remove(reply);
                reply.done(response);
            }

            @Override
            public void failed(MemberException failure) {
                open.remove(reply);
                reply.failed(failure);
            }
        };
    }

    /** Called after every event. */
    void check() {
        long now = world.scheduler().nowMillis();
        if (now < nextCheckMillis) {
            return;
        }
        nextCheckMillis = now + CHECK_MILLIS;
        open.values().removeIf(request -> !request.connection().equals(connection(request.machine())));
        for (Request request : open.values()) {
            if (now > request.deadlineMillis()) {
                throw Violation.UNANSWERED.found(
                        request.description() + " at " + request.machine().name() + "\n" + world);
            }
        }
    }

    /** Returns null unless the machine is connected to a quorum. */
    private @Nullable Connection connection(Machine machine) {
        Machine leader = world.leader();
        if (leader == null || !world.network().reliable()) {
            return null;
        }
        Status status = requireNonNull(leader.raft()).status();
        if (status.leadTransferee() != Raft.NONE
                || !replicates(leader, status, leader)
                || !replicates(leader, status, machine)) {
            return null;
        }
        List<Long> voters = status.confState().voters();
        long working = world.machines().stream()
                .filter(other -> replicates(leader, status, other)
                        && voters.contains(requireNonNull(other.member()).id()))
                .count();
        return 2 * working > voters.size()
                ? new Connection(
                        requireNonNull(machine.member()),
                        requireNonNull(leader.member()),
                        status.hardState().term(),
                        world.network().disturbances())
                : null;
    }

    private boolean replicates(Machine leader, Status status, Machine machine) {
        OpenedMember member = machine.member();
        if (member == null
                || !member.service().serving()
                || requireNonNull(machine.process()).stopped()
                || machine.pace().slow()) {
            return false;
        }
        Status.Progress progress = status.progress().get(member.id());
        return progress != null
                && progress.state() == Status.ProgressState.REPLICATE
                && requireNonNull(machine.raft()).leader() == status.id()
                && leader.address().isAt(member.members().getOrDefault(status.id(), List.of(leader.peerUrl())))
                && world.network().open(leader, machine)
                && world.network().open(machine, leader);
    }
}
