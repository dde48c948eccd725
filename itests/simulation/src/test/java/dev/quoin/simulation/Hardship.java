package dev.quoin.simulation;

import com.google.protobuf.ByteString;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.Reply;
import dev.quoin.raft.RaftCores;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.server.OpenedMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A world of three members with etcd's default timing, in which only the trouble of one row happens. A member that ends is
 * started again; no operator does anything else.
 */
final class Hardship {

    private static final int MEMBERS = 3;
    private static final long TROUBLE_MILLIS = 10_000;
    private static final long PATIENCE_MILLIS = 60_000;
    private static final long CALL_MILLIS = 8_000;
    private static final long RETRY_MILLIS = 200;

    private final World world;
    private final List<Machine> members = new ArrayList<>();
    private Runnable afterEvent = () -> {};

    private Hardship(World world) {
        this.world = world;
    }

    /** Returns when all members serve. */
    static Hardship begin(long seed, long quotaBytes) {
        Settings settings = new Settings(
                MEMBERS,
                MEMBERS,
                2,
                2,
                0,
                100,
                1_000,
                200,
                50,
                true,
                true,
                1 << 20,
                true,
                false,
                true,
                List.of("3.5"),
                quotaBytes);
        World world = new World(seed, new RaftCores(), random -> settings);
        Hardship hardship = new Hardship(world);
        world.begin();
        hardship.requireServing(world.machines());
        Machine leader = Objects.requireNonNull(world.leader());
        hardship.members.add(leader);
        world.machines().stream().filter(machine -> machine != leader).forEach(hardship.members::add);
        return hardship;
    }

    World world() {
        return world;
    }

    /** The first one led before the trouble. */
    List<Machine> members() {
        return members;
    }

    /** Keeps a fault of the disks in force over restarts, each of which makes a new {@link MachineDisk}. */
    void keep(List<Machine> machines, Consumer<MachineDisk> fault) {
        afterEvent = () -> machines.forEach(machine -> fault.accept(machine.disk()));
        afterEvent.run();
    }

    /** Lets a trouble take its effect, and then requires service of some members. */
    void endure(List<Machine> serving) {
        pass(TROUBLE_MILLIS);
        requireServing(serving);
    }

    /** Ends the trouble. All members must serve again without an operator, and the history must pass the final checks. */
    void recover() throws Exception {
        keep(members, disk -> {
            disk.nearlyFull(false);
            disk.readOnly(false);
            disk.unreadable(false);
        });
        world.network().heal();
        for (Machine machine : members) {
            machine.pace().normal();
            machine.fill(false);
            MemberProcess process = machine.process();
            if (process != null) {
                process.resume();
            }
        }
        requireServing(members);
        world.end();
    }

    private void requireServing(List<Machine> machines) {
        ByteString key = ByteString.copyFromUtf8("probe");
        for (Machine machine : machines) {
            put(machine, key, 0);
            RangeRequest get = RangeRequest.newBuilder().setKey(key).build();
            this.<RangeResponse>call(
                    machine, "a get", (member, reply) -> member.keyValues().range(Caller.LOCAL, get, reply));
        }
    }

    /** Puts a value that is unique in the history, and returns its revision. */
    long put(Machine machine, ByteString key, int padding) {
        PutResponse response = call(machine, "a put", (member, reply) -> {
            ByteString value = ByteString.copyFromUtf8(world.nextNumber() + " ".repeat(padding));
            member.keyValues()
                    .put(
                            Caller.LOCAL,
                            PutRequest.newBuilder().setKey(key).setValue(value).build(),
                            reply);
        });
        return response.getHeader().getRevision();
    }

    /** Repeats a request to one member until it is answered, and fails after a minute. */
    <T> T call(Machine machine, String what, BiConsumer<OpenedMember, Reply<T>> request) {
        long end = world.scheduler().nowMillis() + PATIENCE_MILLIS;
        while (true) {
            Answer<T> answer = new Answer<>();
            MemberProcess process = machine.process();
            if (process != null) {
                world.scheduler().at(world.scheduler().now(), process, () -> {
                    OpenedMember member = machine.member();
                    if (member != null) {
                        request.accept(member, answer);
                    }
                });
                runUntil(() -> answer.isDone() || !process.alive(), CALL_MILLIS);
            }
            if (answer.isDone() && !answer.isCompletedExceptionally()) {
                return answer.join();
            }
            if (world.scheduler().nowMillis() > end) {
                throw new AssertionError(
                        machine.name() + " does not serve " + what + ", as etcd does: " + answer + "\n" + world);
            }
            pass(RETRY_MILLIS);
        }
    }

    void pass(long millis) {
        runUntil(() -> false, millis);
    }

    private void runUntil(BooleanSupplier done, long millisMax) {
        long end = world.scheduler().nowMillis() + millisMax;
        BooleanSupplier over = () -> {
            afterEvent.run();
            return done.getAsBoolean() || world.scheduler().nowMillis() >= end;
        };
        world.runUntil(over, millisMax, Violation.NOT_WHOLE_IN_TIME, "time passes");
    }
}
