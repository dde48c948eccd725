package dev.quoin.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.peer.PeerResponse;
import dev.quoin.env.fixture.RecordingMeters;
import dev.quoin.server.fixture.FakeMembers;
import dev.quoin.server.fixture.FakePeers;
import java.net.URL;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProtocolVersionsTest {
    private static final String URL = "http://p:2";

    private long seconds;
    private final RecordingMeters meters = new RecordingMeters();
    private final FakePeers peers = new FakePeers();
    private final ProtocolVersions protocols = new ProtocolVersions(
            1,
            new FakeMembers().voters(1, 2).membership,
            new MemberInquiry(peers, 0xabc, Duration.ofSeconds(1)),
            peers::activeSince,
            () -> seconds * 1_000_000_000,
            new Releases(meters));

    @Test
    void followsAMemberThroughItsUpgradeAndBack() {
        assertThat(afterAnswer(400, Map.of())).isTrue();
        assertThat(afterAnswer(503, Map.of())).isTrue();
        assertThat(afterAnswer(400, Map.of("x-quoin-protocol", "2"))).isFalse();
        peers.active(2, 7);
        assertThat(afterAnswer(400, Map.of())).isTrue();
    }

    @Test
    void readsTheAnnouncedVersionAndIgnoresOneThatIsNoNumber() {
        assertThat(afterAnswer(400, Map.of("x-quoin-protocol", "x"))).isFalse();
        assertThat(afterAnswer(400, Map.of("x-quoin-protocol", "3"))).isFalse();
        assertThat(protocols.anyAt(3)).isTrue();
    }

    @Test
    void asksAMemberOfEtcdOnceForEachConnection() {
        assertThat(afterAnswer(404, Map.of())).isFalse();
        seconds++;
        protocols.poll();
        assertThat(peers.asked).hasSize(1);
    }

    @Test
    void asksASilentMemberOnceASecondAndAtOnceWhenItConnects() {
        protocols.poll();
        protocols.poll();
        assertThat(peers.asked).hasSize(1);
        seconds++;
        protocols.poll();
        assertThat(peers.asked).hasSize(2);
        peers.active(2, 7);
        protocols.poll();
        assertThat(peers.asked).hasSize(3);
    }

    @Test
    void showsTheReleaseThatAMemberAnnouncedLast() {
        assertThat(Releases.OWN).matches("\\d+\\.\\d+\\.\\d+(-\\w+)?");
        assertThat(meters.gauge("quoin_server_release release " + Releases.OWN)).isEqualTo(1);
        afterAnswer(404, Map.of());
        assertThat(shown("etcd")).isEqualTo(1);
        peers.active(2, 7);
        afterAnswer(400, Map.of("x-quoin-protocol", "2"));
        assertThat(shown("etcd")).isZero();
        assertThat(shown("pre-1.0")).isEqualTo(1);
        peers.active(2, 8);
        afterAnswer(503, Map.of());
        assertThat(shown("pre-1.0")).isEqualTo(1);
        afterAnswer(400, Map.of("x-quoin-protocol", "2", "x-quoin-release", "1.2.3"));
        assertThat(shown("pre-1.0")).isZero();
        assertThat(shown("1.2.3")).isEqualTo(1);
        peers.active(2, 9);
        afterAnswer(400, Map.of("x-quoin-protocol", "2", "x-quoin-release", "1\"}"));
        assertThat(shown("1.2.3")).isZero();
        assertThat(shown("1\"}")).isNaN();
    }

    @Test
    void asksForTheReleaseOnlyWhileAMemberIsConnected() {
        peers.active(2, 0);
        protocols.pollConnected();
        assertThat(peers.asked).isEmpty();
        peers.active(2, 7);
        protocols.pollConnected();
        assertThat(peers.asked).hasSize(1);
    }

    @Test
    void asksAgainAfterARequestHasThrown() {
        peers.answers(URL, request -> {
            throw new IllegalStateException("injected");
        });
        protocols.poll();
        seconds++;
        assertThat(afterAnswer(400, Map.of())).isTrue();
    }

    private double shown(String release) {
        return meters.gauge("quoin_network_peer_release Remote 2 release " + release);
    }

    private boolean afterAnswer(int status, Map<String, String> headers) {
        peers.answers(URL, request -> new PeerResponse(status, headers, new byte[0]));
        seconds++;
        protocols.poll();
        return protocols.anyAt(PeerSoftware.FIRST_PROTOCOL);
    }
}
