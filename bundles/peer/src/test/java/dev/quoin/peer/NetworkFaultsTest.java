package dev.quoin.peer;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.peer.PeerRequest;
import dev.quoin.api.peer.PeerResponse;
import dev.quoin.api.peertls.PeerTlsPolicy;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.endpoint.PeerPort;
import dev.quoin.itests.support.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two members with TLS that are far apart, or of which one cannot open connections. */
final class NetworkFaultsTest {
    private TestMember one;
    private TestMember two;

    @BeforeEach
    void start(@TempDir Path directory) {
        Map<String, Object> tls = Map.of("peer-auto-tls", true, "data-dir", directory.toString());
        one = new TestMember(1, directory, TestMember.CLUSTER, tls);
        two = new TestMember(2, directory, TestMember.CLUSTER, tls);
    }

    @AfterEach
    void stop() {
        one.close();
        two.close();
    }

    @Test
    void aMemberWhosePortRefusesConnectionsHasNotDepartedWhileItReadsItsStreams() throws Exception {
        connect();
        two.closePort();
        // Each stream is refused several times meanwhile.
        Await.millis(400);
        one.transport().send(List.of(Message.of(MessageType.HEARTBEAT_RESP, 2, 1, 5)));
        assertThat(two.recorder.message().type()).isEqualTo(MessageType.HEARTBEAT_RESP);
        assertThat(one.recorder.events).doesNotContain("departed 2");
        two.transport().close();
        one.recorder.awaitEvent("departed 2");
    }

    @Test
    void streamsConnectWhileABurstOfRequestsWaitsForItsConnections() {
        CompletableFuture<SSLEngine> never = new CompletableFuture<>();
        PeerTlsPolicy tls = Objects.requireNonNull(one.transports.security());
        try (TestMember three = new TestMember(3, Path.of("unused"))) {
            String blocked = three.url().replace("http:", "https:");
            one.transports.secure(PeerPort.observed(tls, port -> {
                if (blocked.endsWith(":" + port)) {
                    never.join();
                }
            }));
            List<CompletableFuture<PeerResponse>> burst = probes(blocked, 1_000);
            connect();
            assertThat(burst).noneMatch(CompletableFuture::isDone);
        } finally {
            never.cancel(false);
        }
    }

    @Test
    void anInjectedDelayAppliesToOpenStreamsAndKeepsTheOrderWhenItEnds() throws Exception {
        connect();
        AtomicLong roundTrip = new AtomicLong(Duration.ofMillis(200).toNanos());
        one.transports.delays().bind(url -> url.equals(two.url()) ? roundTrip.get() : 0);
        long begun = System.nanoTime();
        probes(two.url(), 1).get(0).get(60, SECONDS);
        assertThat(System.nanoTime() - begun).isGreaterThan(roundTrip.get());

        begun = System.nanoTime();
        long term = 0;
        while (one.recorder.messages.isEmpty() && term < 1_000) {
            two.transport().send(List.of(Message.of(MessageType.HEARTBEAT, 1, 2, ++term)));
            Await.millis(5);
        }
        assertThat(System.nanoTime() - begun).isGreaterThan(roundTrip.getAndSet(0) / 2);
        two.transport().send(List.of(Message.of(MessageType.HEARTBEAT, 1, 2, ++term)));
        for (long expected = 1; expected <= term; expected++) {
            assertThat(one.recorder.message().term()).isEqualTo(expected);
        }
    }

    @Test
    @Tag("long")
    void streamsAndMoreRequestsThanThePortHasConnectionsAreServed400MillisecondsAway() throws Exception {
        one.transports.delays().bind(url -> Duration.ofMillis(400).toNanos());
        two.transports.delays().bind(url -> Duration.ofMillis(400).toNanos());
        List<CompletableFuture<PeerResponse>> burst = probes(two.url(), 2_000);
        connect();
        for (CompletableFuture<PeerResponse> response : burst) {
            assertThat(response.get().status()).isEqualTo(200);
        }
    }

    private List<CompletableFuture<PeerResponse>> probes(String url, int count) {
        return Stream.generate(() -> one.transports.requests().send(PeerRequest.get(url, "/raft/probing", Await.LIMIT)))
                .limit(count)
                .toList();
    }

    private void connect() {
        one.knows(two);
        two.knows(one);
        Await.until("all four streams", () -> one.streamsTo(two) == 2 && two.streamsTo(one) == 2);
    }
}
