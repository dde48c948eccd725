package dev.quoin.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.discovery.DiscoveryException;
import dev.quoin.api.discovery.SrvRecord;
import dev.quoin.itests.support.DnsServer;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.xbill.DNS.SimpleResolver;

/** Targets are address literals, so that nothing is asked of the machine's resolver. */
@Timeout(60)
final class SrvDiscoveryTest {
    private DnsServer dns;
    private SrvDiscovery discovery;

    @BeforeEach
    void start() throws IOException {
        dns = new DnsServer();
        discovery = new SrvDiscovery(new SimpleResolver(dns.address()));
    }

    @AfterEach
    void stop() {
        dns.close();
        SrvDiscovery.stopResolver();
    }

    @Test
    void namesTheLocalMemberAndNumbersTheOthers() throws DiscoveryException {
        dns.add("_etcd-server-ssl-blue._tcp.example.test", 0, 0, 1, "127.0.0.1");
        dns.add("_etcd-server-blue._tcp.example.test", 0, 0, 2, "127.0.0.1");
        dns.add("_etcd-server-blue._tcp.example.test", 0, 0, 3, "127.0.0.1");
        dns.add("_etcd-server._tcp.example.test", 0, 0, 4, "127.0.0.1");
        assertThat(discovery.members("example.test.", "blue", "0", List.of("http://127.0.0.1:2")))
                .isEqualTo("srv-0=https://127.0.0.1:1,0=http://127.0.0.1:2,2=http://127.0.0.1:3");
    }

    @Test
    void saysWhatIsWrongWithTheRecords() {
        dns.add("_etcd-server._tcp.example.test", 0, 0, 1, "127.0.0.1");
        assertThatThrownBy(() -> discovery.members("example.test.", "", "m", List.of("http://127.0.0.1:2")))
                .hasMessage("cannot find local etcd member \"m\" in SRV records");
        assertThatThrownBy(() -> discovery.members("example.test.", "", "m", List.of("https://127.0.0.1:1")))
                .hasMessageContaining("has scheme mismatch with expected peer https://127.0.0.1:1");
        assertThatThrownBy(() -> discovery.members("other.test.", "", "m", List.of("http://127.0.0.1:1")))
                .hasMessageStartingWith("error querying DNS SRV records for _etcd-server")
                .hasMessageContaining("no such host");
        assertThatThrownBy(() -> discovery.clientEndpoints("example.test.", ""))
                .hasMessageStartingWith("dns lookup errors: ");
    }

    @Test
    void keepsPrioritiesAndWeightsOfClientEndpoints() throws DiscoveryException {
        dns.add("_etcd-client._tcp.example.test", 20, 5, 2379, "b.example.test");
        dns.add("_etcd-client-ssl._tcp.example.test", 10, 60_000, 443, "a.example.test");
        assertThat(discovery.clientEndpoints("example.test.", ""))
                .containsExactly(
                        new SrvRecord(true, "a.example.test", 443, 10, 60_000),
                        new SrvRecord(false, "b.example.test", 2379, 20, 5));
    }
}
