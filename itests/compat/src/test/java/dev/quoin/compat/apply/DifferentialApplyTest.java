package dev.quoin.compat.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.compat.State;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Seeds;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The same log, applied by etcd and by Quoin, leads to the same history, leases, alarms, members, users and roles, and both then answer
 * the same {@link LiveRequests} alike. For three seeds in four Quoin has tiny thresholds.
 */
class DifferentialApplyTest {

    private static final int LOGS = 4;

    static Stream<Arguments> seeds() {
        List<Release> releases = Release.tested();
        return releases.stream()
                .flatMap(release -> StreamSupport.stream(
                                Seeds.timed(LOGS).oneOf(releases.size()).spliterator(), false)
                        .map(seed -> Arguments.of(seed, release)));
    }

    @ParameterizedTest(
            name = "mvn -f itests/compat/pom.xml verify -Dtest=DifferentialApplyTest -Dseed={0} -Dreleases={1}")
    @MethodSource("seeds")
    void comesToTheSameState(long seed, Release release, @TempDir Path directory) throws Exception {
        RandomLog log = new RandomLog(seed, release);
        Pair whole = apply(seed, log, log.length(), directory);
        Pair different = whole.agrees() ? whole : firstDifferent(seed, log, whole, directory);
        assertThat(different.quoin())
                .as("%s, seed %d, after entry %d: %s", release, seed, different.count(), log.words(different.count()))
                .isEqualTo(different.etcd());
    }

    /** What the two came to after so many entries. */
    private record Pair(int count, String etcd, String quoin) {
        boolean agrees() {
            return etcd.equals(quoin);
        }
    }

    /** Halves the log until the entry is found before which both agree. */
    private static Pair firstDifferent(long seed, RandomLog log, Pair whole, Path directory) throws IOException {
        int same = 0;
        Pair different = whole;
        while (different.count() - same > 1) {
            Pair middle = apply(seed, log, (same + different.count()) / 2, directory);
            if (middle.agrees()) {
                same = middle.count();
            } else {
                different = middle;
            }
        }
        return different;
    }

    private static Pair apply(long seed, RandomLog log, int count, Path directory) throws IOException {
        Path etcdData = directory.resolve("etcd-" + count);
        Path quoinData = directory.resolve("quoin-" + count);
        log.write(etcdData, count);
        log.write(quoinData, count);
        try (Server quoin = Server.of(Server.Kind.QUOIN, quoinData)
                        .alwaysEmbedded()
                        .tinyThresholds(seed % 4 == 0 ? 0 : seed)
                        .at(log.release())
                        .launch("--bcrypt-cost=4");
                Server etcd = Server.launch(Server.Kind.ETCD, log.release(), etcdData, Map.of(), "--bcrypt-cost=4")) {
            int index = log.written(count);
            Pair states = new Pair(count, state(etcd, index, directory), state(quoin, index, directory));
            if (states.agrees() && count == log.length()) {
                assertThat(LiveRequests.transcript(quoin, seed))
                        .containsExactlyElementsOf(LiveRequests.transcript(etcd, seed));
            }
            return states;
        }
    }

    /** Etcd panics at some entries that it should not have logged: that is a state too. */
    private static String state(Server server, int index, Path directory) {
        try {
            return State.above(server, index) + "\n" + StoredMembers.of(server, RandomLog.member(), directory);
        } catch (IOException | AssertionError e) {
            return String.valueOf(e.getMessage());
        }
    }
}
