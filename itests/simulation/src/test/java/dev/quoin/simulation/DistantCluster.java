package dev.quoin.simulation;

import static java.util.Objects.requireNonNull;

import dev.quoin.raft.RaftCores;
import dev.quoin.rpc.etcdserverpb.AuthenticateResponse;
import dev.quoin.server.OpenedMember;
import dev.quoin.v3.OpenedServices;
import io.grpc.ServerMethodDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** A running cluster whose members are far apart. Its client calls the real v3 services, and has no distance to any member. */
final class DistantCluster {
    /** Distant members may split their votes many times in a row. */
    private static final int PATIENCE_TIMEOUTS = 120;

    private record Endpoint(Map<String, ServerMethodDefinition<?, ?>> methods, Executor loop) {}

    private final World world;
    private final Map<OpenedMember, Endpoint> endpoints = new HashMap<>();
    private String token = "";

    /** Starts the members, and waits until they serve. */
    DistantCluster(World world) {
        this(world, world::startMembers);
    }

    /** Waits until the members that {@code start} starts serve. */
    DistantCluster(World world, Runnable start) {
        this.world = world;
        start.run();
        await("all members serve", () -> members().stream().allMatch(DistantCluster::serves));
        await(
                "the cluster has its version",
                () -> members().stream()
                        .allMatch(machine -> member(machine)
                                .clusterVersion()
                                .startsWith(world.settings().levels().get(0))));
    }

    static DistantCluster start(int members, long roundTripMillis, long electionMillis) {
        return start(members, roundTripMillis, electionMillis, "3.7");
    }

    static DistantCluster start(int members, long roundTripMillis, long electionMillis, String level) {
        World world = new World(1, new RaftCores(), random -> Settings.plain(members, electionMillis, level));
        world.network().separate(world.machines(), () -> roundTripMillis);
        return new DistantCluster(world);
    }

    World world() {
        return world;
    }

    List<Machine> members() {
        return world.machines().subList(0, world.settings().initialMembers());
    }

    Machine leader() {
        return requireNonNull(world.leader());
    }

    List<Machine> followers() {
        return members().stream().filter(machine -> machine != leader()).toList();
    }

    static OpenedMember member(Machine machine) {
        return requireNonNull(machine.member());
    }

    static boolean serves(Machine machine) {
        return machine.member() != null && machine.member().service().serving();
    }

    void enableAuthentication() {
        call(leader(), "UserAdd", "name: 'root' password: 'plum'");
        call(leader(), "UserGrantRole", "user: 'root' role: 'root'");
        call(leader(), "AuthEnable", "");
    }

    /** Makes all further calls as this user. */
    void logIn(String user, String password) {
        token = call(leader(), "Authenticate", "name: '%s' password: '%s'".formatted(user, password))
                .response(0, AuthenticateResponse.parser())
                .getToken();
    }

    GrpcCall<?, ?> open(Machine machine, String method) {
        Endpoint endpoint = endpoints.computeIfAbsent(
                member(machine),
                member -> new Endpoint(
                        OpenedServices.methods(member.service()),
                        new ScheduledEventLoop(world.scheduler(), requireNonNull(machine.process()))));
        return new GrpcCall<>(requireNonNull(endpoint.methods().get(method), method), endpoint.loop(), token);
    }

    GrpcCall<?, ?> send(Machine machine, String method, String request) {
        GrpcCall<?, ?> call = open(machine, method);
        call.send(request);
        return call;
    }

    /** Sends a request, and requires a response. */
    GrpcCall<?, ?> call(Machine machine, String method, String request) {
        GrpcCall<?, ?> call = send(machine, method, request);
        awaitResponses(call, 1);
        return call;
    }

    void awaitResponses(GrpcCall<?, ?> call, int count) {
        await(call.toString(), () -> call.responseCount() >= count || call.ended());
        if (call.responseCount() < count) {
            throw Violation.UNANSWERED.found(call + "\n" + world);
        }
    }

    void await(String what, BooleanSupplier done) {
        world.runUntil(done, PATIENCE_TIMEOUTS * world.settings().electionMillis(), Violation.UNANSWERED, what);
    }

    void pass(long millis) {
        long end = world.scheduler().nowMillis() + millis;
        await("time passes", () -> world.scheduler().nowMillis() >= end);
    }

    /** Returns the virtual time that an action takes. */
    long millisOf(Runnable action) {
        long begun = world.scheduler().nowMillis();
        action.run();
        return world.scheduler().nowMillis() - begun;
    }
}
