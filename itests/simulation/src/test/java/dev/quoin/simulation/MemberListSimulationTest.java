package dev.quoin.simulation;

import dev.quoin.env.fixture.Crash;
import dev.quoin.itests.support.Seeded;
import dev.quoin.raft.RaftCores;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/**
 * Three or five copies with fixed settings start in any order, crash at any step, are partitioned, move, and lose a minority's disks. They
 * must never form two clusters or lose an acknowledged write, and must all vote again without a command.
 */
class MemberListSimulationTest {
    @Seeded(
            count = 8,
            regressions = {14, 104, 524, 1133})
    void copiesNeedNoOperator(long seed) throws Exception {
        new Run(seed).run(40, 3_000);
    }

    /** All faults fall into the seconds in which the copies agree on their cluster. */
    @Seeded(count = 16, regressions = 44)
    void copiesBootstrapOneCluster(long seed) throws Exception {
        new Run(seed).run(8, 600);
    }

    private static final class Run {
        private final Random random;
        private final World world;
        private final Copies copies;

        Run(long seed) {
            random = new Random(new SplittableRandom(seed).nextLong());
            int size = random.nextBoolean() ? 3 : 5;
            Settings settings = new Settings(
                    size,
                    size,
                    1,
                    2,
                    0,
                    100,
                    1_000,
                    30 + random.nextInt(300),
                    10,
                    random.nextInt(3) > 0,
                    true,
                    1 << 20,
                    random.nextBoolean(),
                    false,
                    true,
                    List.of("3." + (4 + random.nextInt(4))),
                    2L << 30);
            world = new World(seed, new RaftCores(), unused -> settings);
            copies = new Copies(world);
        }

        void run(int faults, int millisMax) throws Exception {
            if (random.nextInt(3) == 0) {
                world.network().separate(copies.machines(), () -> 1 + random.nextInt(200));
            }
            copies.start(() -> random.nextInt(millisMax));
            world.startClients();
            for (int i = 0; i < faults; i++) {
                copies.pass(random.nextInt(millisMax));
                strike(any(), random.nextInt(random.nextInt(8) == 0 ? 20 * millisMax : millisMax / 2));
            }
            world.network().heal();
            copies.awaitAllVoting();
            world.end();
            copies.awaitAllVoting();
        }

        private Machine any() {
            Machine leader = world.leader();
            return leader != null && random.nextInt(4) == 0 ? leader : world.anyInService(random);
        }

        private void strike(Machine machine, int millis) {
            Crash crash = List.of(Crash.values()).get(random.nextInt(Crash.values().length));
            MemberProcess process = machine.process();
            switch (random.nextInt(14)) {
                case 0 -> machine.crash(crash, millis);
                case 1, 2, 3 -> {
                    copies.loseDiskOfMinority(machine, millis);
                    if (random.nextBoolean()) {
                        world.scheduler().afterMillis(millis + 1L, () -> losePower(machine));
                    }
                }
                case 4 -> losePower(machine);
                case 5 ->
                    (random.nextInt(3) == 0 ? copies.machines() : List.of(machine)).forEach(moved -> {
                        moved.crash(crash, millis);
                        moved.address().move();
                    });
                case 6 -> {
                    machine.crash(crash, millis / 2);
                    machine.address().resolves(false);
                    world.scheduler()
                            .afterMillis(millis, () -> machine.address().resolves(true));
                }
                case 7 -> world.network().isolate(machine, copies.machines(), Fault.ISOLATION);
                case 8 -> world.network().cut(machine, any(), Fault.SPLIT_ONE_WAY);
                case 9 -> world.network().conditions(random.nextDouble() * 0.1, 0.1, 1 + random.nextInt(400));
                case 10 -> {
                    if (process != null) {
                        process.stop();
                        world.scheduler().afterMillis(millis, process::resume);
                    }
                }
                default -> world.network().heal();
            }
        }

        private void losePower(Machine machine) {
            if (machine.process() != null) {
                machine.disk().losePowerAfter(random.nextInt(60));
            }
        }
    }
}
