package dev.quoin.simulation;

import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.V2Reply;
import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Node;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.server.OpenedMember;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** v2 clients that append to a queue, set keys that expire, and make quorum reads, through any member. */
final class V2Workload {

    private static final String QUEUE = "/1/queue";
    private static final int PAUSE_MILLIS_MAX = 300;
    private static final int TTL_MILLIS_MAX = 3_000;

    private final World world;
    private final Random random;

    /** The value of each acknowledged entry of the queue, by its key. */
    private final Map<String, String> acknowledged = new HashMap<>();

    private long highestIndex;
    private long values;

    V2Workload(World world, Random random) {
        this.world = world;
        this.random = random;
    }

    void start() {
        world.scheduler().afterMillis(1 + random.nextInt(PAUSE_MILLIS_MAX), () -> {
            if (!world.peace()) {
                act(world.anyInService(random), random.nextInt(3));
                start();
            }
        });
    }

    private void act(Machine target, int kind) {
        MemberProcess process = target.process();
        if (process == null) {
            return;
        }
        long knownIndex = highestIndex;
        world.scheduler().at(world.scheduler().now() + world.network().latency(), process, () -> {
            OpenedMember member = target.member();
            if (member != null) {
                member.v2().ifPresent(v2 -> v2.execute(request(kind, target), reply(target, knownIndex)));
            }
        });
    }

    private Request request(int kind, Machine target) {
        Request.Builder request = Request.newBuilder().setVal("v" + ++values);
        if (kind == 0) {
            return request.setMethod("POST").setPath(QUEUE).build();
        }
        if (kind == 1) {
            return request.setMethod("GET").setPath("/1").setQuorum(true).build();
        }
        long expiration = target.clock().wallMillis() + random.nextInt(TTL_MILLIS_MAX);
        return request.setMethod("PUT")
                .setPath("/1/ttl/" + random.nextInt(5))
                .setExpiration(TimeUnit.MILLISECONDS.toNanos(expiration))
                .build();
    }

    /** Whatever was acknowledged before a request began must be behind it. */
    private V2Reply reply(Machine target, long knownIndex) {
        return new V2Reply() {
            @Override
            public void done(V2Event event) {
                if (event.index() < knownIndex) {
                    String what = event.action() + " at index " + event.index() + " after " + knownIndex;
                    world.failed(Violation.NOT_LINEARIZABLE, target.name(), new AssertionError("v2 " + what));
                }
                highestIndex = Math.max(highestIndex, event.index());
                if (event.action().equals("create")) {
                    acknowledged.put(
                            event.node().key(), String.valueOf(event.node().value()));
                }
            }

            @Override
            public void refused(V2Exception error) {
                world.failed(Violation.ACKNOWLEDGED_WRITE, target.name(), error);
            }

            @Override
            public void failed(MemberException failure) {
                // The outcome is unknown.
            }
        };
    }

    /** Whether the leader has expired all that is due by its clock. */
    boolean expired() {
        Machine leader = world.leader();
        return leader != null
                && leader.member() != null
                && !leader.member()
                        .tree()
                        .hasExpired(TimeUnit.MILLISECONDS.toNanos(leader.clock().wallMillis()));
    }

    /** All members hold one tree, and each acknowledged entry is in it once. */
    void check() throws V2Exception {
        Set<String> trees = new HashSet<>();
        for (Machine machine : world.machines()) {
            if (machine.inService()) {
                V2Store tree = Objects.requireNonNull(machine.member()).tree();
                List<V2Node> nodes = new ArrayList<>();
                tree.get("/1", true, true).node().nodes().forEach(directory -> nodes.addAll(directory.nodes()));
                trees.add(tree.index() + " "
                        + nodes.stream().map(V2Workload::describe).toList());
                checkQueue(machine, nodes);
                if (!new String(tree.statistics(), StandardCharsets.UTF_8).contains("\"expireCount\":0,")) {
                    world.tally().count(Fault.V2_KEY_EXPIRED);
                }
            }
        }
        if (trees.size() > 1) {
            throw Violation.REPLICAS_DIFFER.found("v2 trees differ:\n" + String.join("\n", trees) + "\n" + world);
        }
    }

    private void checkQueue(Machine machine, List<V2Node> nodes) {
        Map<String, String> held = new HashMap<>();
        nodes.forEach(node -> held.put(node.key(), String.valueOf(node.value())));
        if (!held.entrySet().containsAll(acknowledged.entrySet())
                || Set.copyOf(held.values()).size() < held.size()) {
            throw Violation.ACKNOWLEDGED_WRITE.found(
                    machine.name() + " holds the v2 keys " + held + ", acknowledged were " + acknowledged);
        }
    }

    private static String describe(V2Node node) {
        return node.key() + "=" + node.value() + "@" + node.modifiedIndex() + " until " + node.expirationNanos();
    }
}
