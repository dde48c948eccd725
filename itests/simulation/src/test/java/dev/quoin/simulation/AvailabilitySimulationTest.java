package dev.quoin.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.env.fixture.Crash;
import dev.quoin.itests.support.Seeded;
import dev.quoin.raft.RaftCores;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;

/**
 * Distant members lose one of their number again and again, mostly the leader, so a quorum is always connected. At the members of
 * that quorum every request must end in bounded time, and no lease that is renewed on time may expire.
 */
class AvailabilitySimulationTest {
    private static final int OUTAGES = 3;
    /** Shorter than the request time-out, so that a renewal must not wait for a former leader. */
    private static final int TTL_SECONDS = 5;
    /** A read may wait for the read index before its own, and each ends after etcd's request time-out of 7 s. */
    private static final long RESPONSE_MILLIS_MAX = 16_000;

    private static final List<Map.Entry<String, String>> REQUESTS = List.of(
            Map.entry("Put", "key: 'k'"), Map.entry("Range", "key: 'k'"), Map.entry("LeaseTimeToLive", "ID: 1"));

    @Seeded(count = 6)
    void aConnectedQuorumAnswersAndKeepsItsLeases(long seed) {
        new Run(seed).run();
    }

    private static final class Run {
        private final Random random;
        private final World world;
        private final DistantCluster cluster;
        private final List<Machine> connected;
        private final Map<GrpcCall<?, ?>, Machine> calls = new HashMap<>();

        Run(long seed) {
            random = new Random(new SplittableRandom(seed).nextLong());
            Settings settings = Settings.plain(random.nextInt(3) == 0 ? 5 : 3, 1_000, "3." + (4 + random.nextInt(3)));
            world = new World(seed, new RaftCores(), unused -> settings);
            world.separate(random);
            cluster = new DistantCluster(world);
            connected = new ArrayList<>(cluster.members());
        }

        void run() {
            List<Machine> homes = List.of(cluster.leader(), cluster.followers().get(0));
            homes.forEach(home -> new LeaseStream(cluster, home, TTL_SECONDS, () -> connected, random).start());
            sendRequests();
            for (int i = 0; i < OUTAGES; i++) {
                cluster.pass(random.nextInt(5_000));
                Machine leader = world.leader();
                outage(leader != null && random.nextInt(3) > 0 ? leader : anyConnected());
            }
            cluster.pass(RESPONSE_MILLIS_MAX);
            for (Machine machine : connected) {
                assertThat(DistantCluster.member(machine).leaseCount()).isEqualTo(homes.size() * LeaseStream.LEASES);
            }
        }

        private void outage(Machine victim) {
            MemberProcess process = requireNonNull(victim.process());
            int millis = 2_500 + random.nextInt(8_000);
            connected.remove(victim);
            calls.values().removeIf(victim::equals);
            switch (random.nextInt(4)) {
                case 0 -> victim.crash(Crash.LOSE_UNSYNCED, millis);
                case 1 -> world.network().isolate(victim, world.machines(), Fault.ISOLATION);
                case 2 -> process.stop();
                default -> victim.stopInGoodOrder();
            }
            cluster.pass(millis);
            for (Machine machine : connected) {
                awaitWrite(machine);
            }
            world.network().heal();
            process.resume();
            cluster.await("the member is back", () -> DistantCluster.serves(victim));
            awaitWrite(victim);
            connected.add(victim);
        }

        /** Elections are random, so only {@link DistantCluster#await} limits their time. A write may be lost with a leader. */
        private void awaitWrite(Machine machine) {
            Deque<GrpcCall<?, ?>> attempts = new ArrayDeque<>();
            cluster.await(machine.name() + " writes", () -> {
                GrpcCall<?, ?> last = attempts.peekLast();
                boolean written = last != null && last.responseCount() > 0;
                if (!written && (last == null || last.ended())) {
                    cluster.pass(100);
                    attempts.add(cluster.send(machine, "Put", "key: 'k'"));
                }
                return written;
            });
        }

        private void sendRequests() {
            Machine machine = anyConnected();
            Map.Entry<String, String> request = REQUESTS.get(random.nextInt(REQUESTS.size()));
            GrpcCall<?, ?> call = cluster.send(machine, request.getKey(), request.getValue());
            calls.put(call, machine);
            world.scheduler().afterMillis(RESPONSE_MILLIS_MAX, () -> {
                if (calls.remove(call) != null && !call.ended()) {
                    throw Violation.UNANSWERED.found(call + " at " + machine.name() + "\n" + world);
                }
            });
            world.scheduler().afterMillis(1 + random.nextInt(500), this::sendRequests);
        }

        private Machine anyConnected() {
            return connected.get(random.nextInt(connected.size()));
        }
    }
}
