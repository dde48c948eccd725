package dev.quoin.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuorumMarginTest {
    /** In a cluster, {@code V} is a connected voter, {@code L} a connected learner, and a small letter one that is not connected. */
    @ParameterizedTest
    @CsvSource({
        "V, ''",
        "VL, 1 of 1. It needs three voters",
        "VV, 2 of 2. It needs three voters",
        "VVV, ''",
        "VVVl, ''",
        "VVv, 2 of 3",
        "VVvLL, 2 of 3",
        "VVVV, ''",
        "VVVv, 3 of 4",
        "VVVVv, ''",
        "VVVvv, 3 of 5"
    })
    void warnsWhenTheConnectedVotersAreJustAQuorum(String cluster, String expected) {
        if (expected.isEmpty()) {
            assertThat(warning(cluster)).isEmpty();
        } else {
            assertThat(warning(cluster)).contains("cannot lose another voter: its quorum is " + expected);
        }
    }

    @Test
    void namesTheMissingVotersOnOneLine() {
        assertThat(warning("VVVvvl"))
                .contains("no connection to member 3 (m 3, http://m3) and member 4 (m 4, http://m4). ");
    }

    private static String warning(String cluster) {
        List<ClusterMember> members = IntStream.range(0, cluster.length())
                .mapToObj(id -> new ClusterMember(
                        id,
                        List.of("http://m" + id),
                        Character.toUpperCase(cluster.charAt(id)) == 'L',
                        "m\n" + id,
                        List.of()))
                .toList();
        return QuorumMargin.warning(members, id -> Character.isUpperCase(cluster.charAt((int) id)));
    }
}
