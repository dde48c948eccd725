package dev.quoin.server.admission;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.peer.PeerResponse;
import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.Removal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PeerStateTest {
    private static final ClusterMember SELF = new ClusterMember(-2, List.of("http://a:2380"), false, "a", List.of());
    private static final PeerState STATE = new PeerState(
            SELF,
            "t",
            "",
            PeerState.Phase.ADMITTING,
            5,
            6,
            "3.5.0",
            -2,
            List.of(),
            List.of(),
            Removal.REPLACED,
            PeerState.Details.withoutData(Map.of(), "f", false));

    @Test
    void hasTheFormThatOtherReleasesRead() {
        String json = """
        {"self":{"id":-2,"peerUrls":["http://a:2380"],"learner":false,"name":"a","clientUrls":[]},"token":"t","phase":"ADMITTING",\
        "process":5,"clusterId":6,"clusterVersion":"3.5.0","leader":-2,"members":[],"founders":[],"removal":"REPLACED",\
        "details":{"logTerm":-1,"logIndex":-1,"appliedAll":false,"caughtUp":false,"writes":{"revision":-1,"authRevision":-1,"v2Index":-1},"forks":[],"listed":{},\
        "forceRequest":"f","served":false,"mayBootstrap":false}}""";
        assertThat(STATE.json(true).replaceFirst("\"tokenHash\":\"\\w+\",", "")).isEqualTo(json);
        assertThat(PeerState.parse(
                        json.replace("\"token\"", "\"later\":1,\"token\"").getBytes(UTF_8)))
                .contains(STATE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{}", "null", "[]", "ok", "{\"phase\":\"EMPTY\"}"})
    void anotherServersPageDoesNotSayThatThereIsNoData(String body) {
        assertThat(PeerState.parse(body.getBytes(UTF_8))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"etcdserver: server stopped, true", "no healthy upstream, false"})
    void onlyAMembersOwnRefusalMeansThatItIsStarting(String body, boolean starting) {
        PeerSurvey survey = new PeerSurvey(
                request -> CompletableFuture.completedFuture(new PeerResponse(503, Map.of(), body.getBytes(UTF_8))),
                Duration.ofSeconds(1));
        assertThat(survey.ask(SELF.peerUrls(), STATE).join().get(0).kind())
                .isEqualTo(starting ? PeerSurvey.Kind.STARTING : PeerSurvey.Kind.STRANGER);
    }

    @Seeded
    void aDamagedStateIsReadWholeOrRefused(long seed) {
        Random random = new Random(seed);
        for (int round = 0; round < 50; round++) {
            PeerState.parse(Fuzz.mutate(random, STATE.json(false).getBytes(UTF_8)))
                    .ifPresent(read -> assertThat(read).hasNoNullFieldsOrProperties());
        }
    }
}
