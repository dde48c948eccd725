package dev.quoin.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.peer.PeerResponse;
import dev.quoin.env.fixture.RecordingMeters;
import dev.quoin.server.fixture.FakeMembers;
import dev.quoin.server.fixture.FakePeers;
import java.net.URL;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PeerReleasesTest {
    private static final String URL = "http://p:2";

    private long seconds;
    private final RecordingMeters meters = new RecordingMeters();
    private final FakePeers peers = new FakePeers();
    private final PeerReleases releases = new PeerReleases(
            1,
            new FakeMembers().voters(1, 2).membership,
            new MemberInquiry(peers, 0xabc, Duration.ofSeconds(1)),
            peers::activeSince,
            () -> seconds * 1_000_000_000,
            new Releases(meters));

    @BeforeEach
    void connect() {
        peers.active(2, 1);
    }

    @Test
    void sendsTheProtocolThatTheLastReleaseReads() {
        assertThat(PeerSoftware.ownHeaders()).containsEntry("x-quoin-protocol", "2");
    }

    @Test
    void asksAMemberOfEtcdOnceForEachConnection() {
        afterAnswer(404, Map.of());
        seconds++;
        releases.poll();
        assertThat(peers.asked).hasSize(1);
    }

    @Test
    void asksASilentMemberOnceASecondAndAtOnceWhenItConnects() {
        releases.poll();
        releases.poll();
        assertThat(peers.asked).hasSize(1);
        seconds++;
        releases.poll();
        assertThat(peers.asked).hasSize(2);
        peers.active(2, 7);
        releases.poll();
        assertThat(peers.asked).hasSize(3);
    }

    @Test
    void showsTheReleaseThatAMemberAnnouncedLast() {
        assertThat(Releases.OWN).matches("\\d+\\.\\d+\\.\\d+(-\\w+)?");
        assertThat(meters.gauge("quoin_server_release release " + Releases.OWN)).isEqualTo(1);
        afterAnswer(404, Map.of());
        assertThat(shown("etcd")).isEqualTo(1);
        peers.active(2, 7);
        afterAnswer(503, Map.of());
        assertThat(shown("etcd")).isEqualTo(1);
        afterAnswer(400, Map.of("x-quoin-release", "1.2.3"));
        assertThat(shown("etcd")).isZero();
        assertThat(shown("1.2.3")).isEqualTo(1);
        peers.active(2, 9);
        afterAnswer(400, Map.of("x-quoin-release", "1\"}"));
        assertThat(shown("1.2.3")).isZero();
        assertThat(shown("1\"}")).isNaN();
    }

    @Test
    void asksForTheReleaseOnlyWhileAMemberIsConnected() {
        peers.active(2, 0);
        releases.poll();
        assertThat(peers.asked).isEmpty();
        peers.active(2, 7);
        releases.poll();
        assertThat(peers.asked).hasSize(1);
    }

    @Test
    void asksAgainAfterARequestHasThrown() {
        peers.answers(URL, request -> {
            throw new IllegalStateException("injected");
        });
        releases.poll();
        seconds++;
        afterAnswer(404, Map.of());
        assertThat(shown("etcd")).isEqualTo(1);
    }

    private double shown(String release) {
        return meters.gauge("quoin_network_peer_release Remote 2 release " + release);
    }

    private void afterAnswer(int status, Map<String, String> headers) {
        peers.answers(URL, request -> new PeerResponse(status, headers, new byte[0]));
        seconds++;
        releases.poll();
    }
}
