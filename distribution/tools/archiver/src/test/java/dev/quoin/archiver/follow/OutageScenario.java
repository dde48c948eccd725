package dev.quoin.archiver.follow;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import dev.quoin.archiver.bucket.BucketConnection;
import dev.quoin.archiver.bucket.Vendor;
import dev.quoin.archiver.replay.Target;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.itests.support.http.FaultRelay;
import dev.quoin.itests.support.http.FaultRelay.Fault;
import dev.quoin.itests.support.http.MockBucket;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;

/** An archiver that does not delete, and whose bucket is behind a relay that stalls, cuts and refuses requests, and recovers. */
final class OutageScenario {
    private static final Archiver.Settings SETTINGS =
            new Archiver.Settings(Duration.ofDays(1), Duration.ofDays(365)).withoutDeleting();

    private static final int OUTAGE_SECONDS = 180;

    /** Opens an empty archive at the server with the given URL. */
    interface Opener {
        ArchiveStore open(String url, BucketConnection connection);
    }

    private final Random random;
    private final Duration idleTimeout;
    private final Map<Long, Map<String, String>> revisions = new TreeMap<>();
    private int failedCalls;

    /** On a busy machine the time-out also fails requests that the relay has not stalled, which the scenario allows. */
    OutageScenario(long seed, Duration idleTimeout) {
        random = new Random(seed);
        this.idleTimeout = idleTimeout;
    }

    void run(Path directory, String url, Opener opener) throws Exception {
        try (FaultRelay relay = new FaultRelay(url);
                ArchiveStore faulty = opener.open(relay.url(), Vendor.connection(idleTimeout));
                ArchiveStore direct = opener.open(url, Vendor.PATIENT);
                Simulation simulation = new Simulation(directory, countingFailures(faulty), direct)) {
            Random choices = new Random(random.nextLong());
            Function<String, Fault> sporadic = head -> choices.nextInt(4) == 0 ? Fault.any(choices) : Fault.NONE;
            relay.faults = sporadic;
            simulation.start(SETTINGS.encryptedWith(random.nextBoolean() ? simulation.rotateKey() : null));
            steps(simulation, 10);
            relay.faults = head -> Fault.NONE;
            simulation.settle();

            relay.faults = sporadic;
            for (int round = 0; round < 3; round++) {
                write(simulation);
                simulation.pass(Duration.ofHours(random.nextInt(3) * 9L));
                steps(simulation, 5);
            }
            lastingFailure(simulation, relay);

            relay.faults = head -> Fault.NONE;
            simulation.settle();
            assertThat(simulation.state().gaps()).isZero();
            assertThat(simulation.state().timeline()).isOne();
            for (Map.Entry<Long, Map<String, String>> held : revisions.entrySet()) {
                assertThat(simulation.restore(new Target(Target.Kind.REVISION, held.getKey())))
                        .as("revision %d", held.getKey())
                        .isEqualTo(held.getValue());
            }
            simulation.assertVerifies();
        }
    }

    /** Meanwhile the cluster drops its log, so only what the archiver has gone on reading can be restored. */
    private void lastingFailure(Simulation simulation, FaultRelay relay) throws Exception {
        Fault fault = List.of(Fault.CUT_REQUEST, Fault.UNAVAILABLE, Fault.FORBID, Fault.LOSE_RESPONSE)
                .get(random.nextInt(4));
        relay.faults = head -> fault;
        relay.requests.clear();
        int failedBefore = failedCalls;
        write(simulation);
        for (int second = 0; second < OUTAGE_SECONDS; second += 2) {
            simulation.pass(Duration.ofMillis(1_500));
            steps(simulation, 1);
            if (second == 30 || second == 60) {
                write(simulation);
            }
        }
        simulation.cluster.compact();
        assertThat(simulation.state().problem()).contains(MockBucket.BUCKET);
        int calls = failedCalls - failedBefore;
        assertThat(calls).as("calls during %s", fault).isBetween(1, OUTAGE_SECONDS / 5);
        assertThat(relay.requests).hasSizeLessThanOrEqualTo(8 * calls);
    }

    private void write(Simulation simulation) throws Exception {
        simulation.cluster.put("k" + random.nextInt(5));
        revisions.put(simulation.cluster.revision(), simulation.cluster.keys());
    }

    private void steps(Simulation simulation, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            // The archiver learns of a failure in the background at its next step.
            int failedBefore = failedCalls;
            simulation.steps(1);
            assertThat(simulation.state().failures())
                    .as("each failed call is counted: %s", simulation.messages)
                    .isGreaterThanOrEqualTo(failedBefore);
        }
    }

    private ArchiveStore countingFailures(ArchiveStore store) {
        return Reflection.newProxy(ArchiveStore.class, (proxy, method, arguments) -> {
            try {
                return method.invoke(store, arguments);
            } catch (InvocationTargetException e) {
                assertThat(e.getCause()).isInstanceOf(IOException.class);
                // The subclasses are answers: a missing file, or a conflict.
                failedCalls += e.getCause().getClass() == IOException.class ? 1 : 0;
                throw e.getCause();
            }
        });
    }
}
