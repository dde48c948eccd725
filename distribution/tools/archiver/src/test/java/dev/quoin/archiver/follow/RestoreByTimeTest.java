package dev.quoin.archiver.follow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.archiver.replay.Target;
import dev.quoin.client.Client;
import dev.quoin.rpc.archive.LogPoint;
import dev.quoin.rpc.archive.ReadLogRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restore by time gives the state of that time, or is refused. */
class RestoreByTimeTest {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    private Simulation simulation;
    private SimulatedCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        simulation = new Simulation(directory);
        cluster = simulation.cluster;
        simulation.start(Archiver.Settings.DEFAULTS);
        simulation.settle();
    }

    @AfterEach
    void close() throws IOException {
        simulation.close();
    }

    /** Returns the present time, in the middle of two minutes without a step. */
    private Target pause() {
        simulation.pass(MINUTE);
        Target middle = new Target(Target.Kind.TIME, simulation.trueTime());
        simulation.pass(MINUTE);
        return middle;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void timeOfAMemberThatMayHaveAppliedLateIsRefused(boolean restarted) throws Exception {
        simulation.stop();
        Target doubtful = pause();
        cluster.put("replayed");
        if (restarted) {
            cluster.elect();
        } else {
            cluster.identify(1, 2);
        }
        simulation.restart();
        simulation.settle();
        Target later = pause();
        simulation.steps(10);

        assertThatThrownBy(() -> simulation.restore(doubtful))
                .hasMessageContainingAll("applied the writes late", "it is revision 2");
        assertThat(simulation.restore(later)).isEqualTo(cluster.keys());
    }

    @Test
    void timesOfALeaderThatOutlastedTheArchiversStopAreExact() throws Exception {
        simulation.stop();
        cluster.put("before");
        Target between = pause();
        cluster.put("after");
        simulation.restart();
        simulation.settle();

        assertThat(simulation.restore(between)).containsOnlyKeys("first", "before");
    }

    @Test
    void lateEntriesAreReadFromTheLeader(@TempDir Path directory) throws Exception {
        Clocks clocks = new Clocks(simulation, List.of(), 0, simulation.messages::add);
        try (SimulatedCluster follower = new SimulatedCluster(directory, simulation::trueTime);
                Client client = Client.builder()
                        .endpoints(follower.endpoint(), cluster.endpoint())
                        .build();
                LogSource source = new LogSource(client)) {
            follower.identify(2, 1);
            LateEntries late = new LateEntries(source, clocks, 2);
            ReadLogRequest request = ReadLogRequest.newBuilder()
                    .setAfter(LogPoint.newBuilder().setIndex(1))
                    .build();

            assertThat(late.accept(source.read(request), 0, 1)).isFalse();
            assertThat(source.endpoint()).isEqualTo(cluster.endpoint());
            assertThat(late.accept(source.read(request), 0, 1)).isTrue();
        }
        assertThat(clocks.errors()).isEmpty();
    }

    @Test
    void wrongClockMattersOnlyNearAWrite() throws Exception {
        simulation.clockOffset = 10_000;
        simulation.steps(1);
        Target far = pause();
        simulation.steps(1);
        cluster.put("pear");
        Target near = new Target(Target.Kind.TIME, simulation.trueTime() - 1_000);
        simulation.settle();

        assertThat(simulation.restore(far)).containsOnlyKeys("first");
        assertThatThrownBy(() -> simulation.restore(near)).hasMessageContaining("wrong by 10 seconds");
    }
}
