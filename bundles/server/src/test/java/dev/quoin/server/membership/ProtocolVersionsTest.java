package dev.quoin.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.peer.PeerResponse;
import dev.quoin.server.fixture.FakeMembers;
import dev.quoin.server.fixture.FakePeers;
import java.net.URL;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProtocolVersionsTest {
    private static final String URL = "http://p:2";

    private long seconds;
    private final FakePeers peers = new FakePeers();
    private final ProtocolVersions protocols = new ProtocolVersions(
            1,
            new FakeMembers().voters(1, 2).membership,
            new MemberInquiry(peers, 0xabc, Duration.ofSeconds(1)),
            peers::activeSince,
            () -> seconds * 1_000_000_000);

    @Test
    void followsAMemberThroughItsUpgradeAndBack() {
        assertThat(afterAnswer(400, Map.of())).isTrue();
        assertThat(afterAnswer(503, Map.of())).isTrue();
        assertThat(afterAnswer(400, Map.of(ProtocolVersions.HEADER, "2"))).isFalse();
        peers.active(2, 7);
        assertThat(afterAnswer(400, Map.of())).isTrue();
    }

    @Test
    void readsTheAnnouncedVersionAndIgnoresOneThatIsNoNumber() {
        assertThat(afterAnswer(400, Map.of(ProtocolVersions.HEADER, "x"))).isFalse();
        assertThat(afterAnswer(400, Map.of(ProtocolVersions.HEADER, "3"))).isFalse();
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

    private boolean afterAnswer(int status, Map<String, String> headers) {
        peers.answers(URL, request -> new PeerResponse(status, headers, new byte[0]));
        seconds++;
        protocols.poll();
        return protocols.anyAt(ProtocolVersions.FIRST);
    }
}
