package dev.quoin.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.endpoint.MemberUrl;
import dev.quoin.api.metrics.Counter;
import dev.quoin.api.metrics.Histogram;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.peer.LocalPeer;
import dev.quoin.api.peer.PeerRequest;
import dev.quoin.api.peer.PeerResponse;
import dev.quoin.common.netty.Gate;
import dev.quoin.endpoint.PeerPort;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.peer.stream.PeerMeters;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members ask one another for their time: what is answered, and what is made of an answer. */
final class ProberTest {
    private static final String PATH = "/raft/probing";
    private static final String FIRST = "http://one:2380";
    private static final String SECOND = "http://two:2380";
    private static final long ROUND_TRIP_MILLIS = 250;

    private final ManualClock clock = new ManualClock();
    /** Its event loop runs what is due when the test lets time pass. */
    private final EmbeddedChannel timers = new EmbeddedChannel();

    private final List<String> asked = new ArrayList<>();
    private final List<String> observed = new ArrayList<>();
    private CompletableFuture<PeerResponse> answer = answer(200, "");
    private boolean throwing;

    @BeforeEach
    void start() throws Exception {
        timers.freezeTime();
        List<MemberUrl> urls = List.of(MemberUrl.parse(FIRST), MemberUrl.parse(SECOND));
        new Prober(2, this::ask, clock, timers.eventLoop(), new PeerMeters(new Observed(), 1, 2), urls).start();
    }

    @Test
    void theTimeIsAnsweredInEtcdsForm(@TempDir Path directory) throws Exception {
        clock.advance(TimeUnit.MILLISECONDS.toNanos(123));
        HttpTransports transports = new HttpTransports(clock, new Gate());
        try (transports;
                PeerPort port = PeerPort.open(transports.handler(), Map.of())) {
            LocalPeer local = new LocalPeer(1, TestMember.CLUSTER, "3.4.23", "3.0.0", List.of(), 1_000);
            var unused = transports.open(local, new Recorder(directory));
            String url = "http://127.0.0.1:" + port.port();
            PeerResponse given = transports
                    .requests()
                    .send(PeerRequest.get(url, PATH, Duration.ofSeconds(60)))
                    .get();
            assertThat(given.status()).isEqualTo(200);
            assertThat(given.headers()).containsEntry("content-type", "text/plain; charset=utf-8");
            assertThat(new String(given.body(), StandardCharsets.UTF_8))
                    .isEqualTo("{\"OK\":true,\"Now\":\"2023-11-14T22:13:20.123Z\"}\n");
        }
    }

    /** Go writes the time of the place where the member runs, and as many digits as there are. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "2023-11-14T22:13:20Z",
                "2023-11-14T22:13:20.123Z",
                "2023-11-15T00:13:20.123456789+02:00",
                "2023-11-14T18:43:20.12345678-03:30"
            })
    void anAnswerGivesTheRoundTripTimeAndItsUrlIsKept(String time) {
        answer = answer(200, "{\"OK\":true,\"Now\":\"" + time + "\"}\n");
        pass(5);
        assertThat(observed).containsExactly("etcd_network_peer_round_trip_time_seconds To 2 0.25");
        pass(4);
        assertThat(asked).containsExactly(FIRST + PATH, FIRST + PATH);
    }

    @Test
    void aFailureTurnsToTheNextUrl() {
        answer = CompletableFuture.failedFuture(new IOException("connection refused"));
        pass(4);
        answer = answer(503, "member is not available\n");
        pass(4);
        answer = answer(200, "{\"OK\":true,\"Now\":\"at noon\"}\n");
        pass(4);
        answer = answer(200, "{\"OK\":true,\"Now\":\"2023-11-14T22:13:20Z\"}\n");
        pass(4);
        pass(4);
        assertThat(asked).containsExactly(FIRST + PATH, SECOND + PATH, FIRST + PATH, SECOND + PATH, SECOND + PATH);
    }

    @Test
    void probesAndReportsGoOnAfterTheyHaveThrown() {
        throwing = true;
        pass(5);
        throwing = false;
        pass(5);
        assertThat(asked).containsExactly(FIRST + PATH, SECOND + PATH);
        assertThat(observed).hasSize(1);
    }

    private CompletableFuture<PeerResponse> ask(PeerRequest request) {
        asked.add(request.peerUrl() + request.path());
        clock.advance(TimeUnit.MILLISECONDS.toNanos(ROUND_TRIP_MILLIS));
        throwIfWanted();
        return answer;
    }

    private void throwIfWanted() {
        if (throwing) {
            throw new IllegalStateException("injected");
        }
    }

    private static CompletableFuture<PeerResponse> answer(int status, String body) {
        return CompletableFuture.completedFuture(
                new PeerResponse(status, Map.of(), body.getBytes(StandardCharsets.UTF_8)));
    }

    private void pass(int seconds) {
        timers.advanceTimeBy(seconds, TimeUnit.SECONDS);
        timers.runScheduledPendingTasks();
    }

    /** Writes down what histograms are told. */
    private final class Observed implements Meters {
        @Override
        public Counter counter(String name, String help, String... labels) {
            return amount -> {};
        }

        @Override
        public void counter(String name, String help, DoubleSupplier value, String... labels) {}

        @Override
        public void gauge(String name, String help, DoubleSupplier value, String... labels) {}

        @Override
        public Histogram histogram(String name, String help, double[] bounds, String... labels) {
            return value -> {
                throwIfWanted();
                observed.add(name + " " + String.join(" ", labels) + " " + value);
            };
        }
    }
}
