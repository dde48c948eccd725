package dev.quoin.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.Client;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The options with which members start. */
@Tag("long")
class StartTest {

    /** As with {@link Quoin}: what was unpacked stays for the next class. */
    @BeforeAll
    static void hold() {
        SharedInstallation.acquire();
    }

    @AfterAll
    static void letGo() {
        SharedInstallation.release();
    }

    @Test
    void flagsAreEtcdsAndRefusedInItsWords() {
        ClusterBuilder builder = Cluster.of(1).flags("--heartbeat-interval=200");
        assertThatThrownBy(builder::start)
                .isInstanceOf(ClusterException.class)
                .hasMessageContaining("--election-timeout[500ms] should be at least as 5 times as");
        assertThatThrownBy(() -> Cluster.of(1).flags("--data-dir=/tmp/x")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Cluster.of(0)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void chosenFeaturesAreInstalledAlone() throws Exception {
        try (Cluster cluster =
                Cluster.of(1).features("storage-memory", "api-v3").start()) {
            try (KeyClient client = KeyClient.of(cluster.endpoints())) {
                client.put("k");
                assertThat(client.keys("k")).isEqualTo(Set.of("k"));
            }
        }
    }

    @Test
    void clientsAndMembersSpeakTls() throws Exception {
        try (Cluster cluster = Cluster.of(3).tls(Tls.auto()).start()) {
            Member member = cluster.member(0);
            assertThat(member.clientUrl()).hasScheme("https");
            assertThat(member.peerUrl()).hasScheme("https");
            try (KeyClient client = new KeyClient(Client.builder()
                    .endpoints(member.clientUrl())
                    .sslContext(tls -> tls.trustManager(member.certificate().toFile())))) {
                client.put("k");
                assertThat(client.keys("k")).isEqualTo(Set.of("k"));
            }
        }
    }
}
