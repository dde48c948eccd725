package dev.quoin.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.PlainBuild;
import dev.quoin.itests.support.Seeds;
import dev.quoin.raft.RaftCores;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Whole clusters in a world where everything goes wrong that can. */
class ClusterSimulationTest {

    private static final int THREADS = 2;

    /** The rarest faults take effect in about one seed of 50, so a hundred seeds may miss one. Then more are run. */
    private static final long FIRST_EXTRA_SEED = 100;

    private static final long LAST_EXTRA_SEED = 599;

    /** A member purges its log on a nearly full disk, and then loses its backend. */
    private static final long BACKEND_LOST_AFTER_PURGE = 11023188666045L;

    private static final boolean NEEDS_EVERY_FAULT = Seeds.given().isEmpty() && !PlainBuild.isRunning();

    private long extraSeed = FIRST_EXTRA_SEED;
    private final Iterator<Long> seeds =
            Seeds.timed(100).after(BACKEND_LOST_AFTER_PURGE).iterator();
    private int count;
    private final Queue<AssertionError> failures = new ConcurrentLinkedQueue<>();
    private final Tally tally = new Tally();
    private final AtomicLong events = new AtomicLong();
    private final AtomicLong calls = new AtomicLong();

    @Test
    void staysWholeWhateverHappens() throws Exception {
        long begun = System.nanoTime();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
            Thread thread = new Thread(this::run, "simulation-" + i);
            threads.add(thread);
            thread.start();
        }
        for (Thread thread : threads) {
            thread.join();
        }
        System.out.printf(
                "%d seeds, %d events, %d calls of clients, %.1f seconds%n",
                count, events.get(), calls.get(), (System.nanoTime() - begun) / 1e9);
        System.out.println(tally);
        assertThat(failures).isEmpty();
        if (NEEDS_EVERY_FAULT) {
            assertThat(tally.missing()).as("faults that never took effect").isEmpty();
        }
    }

    private synchronized @Nullable Long nextSeed() {
        if (seeds.hasNext()) {
            count++;
            return seeds.next();
        }
        if (NEEDS_EVERY_FAULT && !tally.missing().isEmpty() && extraSeed <= LAST_EXTRA_SEED) {
            count++;
            return extraSeed++;
        }
        return null;
    }

    private void run() {
        for (Long seed = nextSeed(); seed != null && failures.isEmpty(); seed = nextSeed()) {
            World world = World.complete(seed, new RaftCores());
            try {
                world.run();
            } catch (Throwable e) {
                failures.add(new AssertionError(
                        "seed " + seed + " fails: " + e.getMessage()
                                + "\nreplay: mvn -f itests/simulation/pom.xml test -Dtest=ClusterSimulationTest -Dseed="
                                + seed,
                        e));
            }
            tally.add(world.tally());
            events.addAndGet(world.scheduler().events());
            calls.addAndGet(world.history().calls().size());
        }
    }
}
