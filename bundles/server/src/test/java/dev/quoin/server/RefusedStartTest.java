package dev.quoin.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.itests.support.Await;
import dev.quoin.server.fixture.KeptBackend;
import dev.quoin.server.fixture.WiredPeers;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A start that is refused after it has opened the log leaves the directory to the next one. */
class RefusedStartTest {
    private final CrashableDisk disk = new CrashableDisk();
    private final KeptBackend backend = new KeptBackend();
    private final WiredPeers network = new WiredPeers(new SystemClock());
    private final Map<String, Object> settings = WiredMember.settings("a", "a=http://a:1,b=http://b:1");

    @Test
    void aMemberStartsOnceItHasThePeerTransportThatItLacked() throws Exception {
        long id;
        try (WiredMember first = WiredMember.start(disk, network, backend, settings)) {
            Await.until("the initial members are applied", () -> first.applied() >= 2);
            id = first.id();
        }
        assertThatThrownBy(() -> OpenedDirectory.open(disk, backend, settings))
                .hasMessageContaining("needs the peer transport");

        try (WiredMember second = WiredMember.start(disk, network, backend, settings)) {
            assertThat(second.id()).isEqualTo(id);
        }
    }
}
