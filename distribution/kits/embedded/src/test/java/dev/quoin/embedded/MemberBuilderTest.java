package dev.quoin.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberBuilderTest {
    @Test
    void refusesSettingsThatWouldPutTheDataInAnUnexpectedPlace() {
        assertThatThrownBy(EmbeddedMember.builder()::start).hasMessageContaining("no data directory");
        assertThatThrownBy(
                        EmbeddedMember.builder().dataDirectory(Path.of("data")).configFile(Path.of("etcd.yaml"))::start)
                .hasMessageEndingWith("move these into it: [data-dir]");
    }

    @Test
    void refusesSharesOfMemoryThatCannotWork() {
        MemberBuilder builder = EmbeddedMember.builder();
        assertThatThrownBy(() -> builder.heapBytes(256)).hasMessageEndingWith("not 256 bytes");
        assertThatThrownBy(() -> builder.heapBytes(Long.MAX_VALUE)).hasMessageContaining("-Xmx");
        assertThatThrownBy(() -> builder.directBytes(0)).hasMessageContaining("16 MiB");
    }

    @Test
    void refusesSettingsThatGiveNoReachableMember() {
        MemberBuilder builder = EmbeddedMember.builder();
        assertThatThrownBy(() -> builder.clientUrls("http://127.0.0.1:0")).hasMessageContaining("choose a port");
        assertThatThrownBy(builder.flags("--help")::start).hasMessageContaining("start no member");
    }

    @Test
    void thePortOfAHostNameIsOpenedOnAllInterfaces() {
        assertThat(EmbeddedMember.builder()
                        .peerUrls("https://a.example:2")
                        .clientUrls("http://a.example:1", "http://127.0.0.1:1", "http://localhost:3", "http://[::1]:4")
                        .effectiveFlags())
                .contains(
                        "--listen-peer-urls=https://0.0.0.0:2",
                        "--initial-advertise-peer-urls=https://a.example:2",
                        "--listen-client-urls=http://0.0.0.0:1,http://localhost:3,http://[::1]:4");
    }

    @Test
    void thePortOfANameThatLeadsToLoopbackIsOpenedOnlyThereUnlessAMemberIsElsewhere() {
        MemberBuilder builder = EmbeddedMember.builder().peerUrls("http://LocalHost:2");
        assertThat(builder.effectiveFlags()).contains("--listen-peer-urls=http://127.0.0.1:2");
        assertThat(builder.join("http://192.0.2.1:2379").effectiveFlags())
                .contains("--listen-peer-urls=http://0.0.0.0:2");
    }

    @Test
    void aLoneMemberNeedsNoNameToChangeItsPeerUrls() {
        MemberBuilder builder = EmbeddedMember.builder().peerUrls("http://127.0.0.1:1", "http://127.0.0.1:2");
        assertThat(builder.effectiveFlags())
                .contains("--initial-cluster=default=http://127.0.0.1:1,default=http://127.0.0.1:2");
        assertThat(builder.name("a").effectiveFlags()).noneMatch(flag -> flag.startsWith("--initial-cluster"));
    }

    @ParameterizedTest
    @CsvSource({
        "http://0.0.0.0:1, http://a.example:2, http://127.0.0.1:1",
        "http://[::]:1, http://a.example:2, http://127.0.0.1:1",
        "http://[::1]:1, http://a.example:2, http://[::1]:1",
        "https://0.0.0.0:1, https://a.example:2, https://a.example:2"
    })
    void theClientUsesTheListenerUnlessItNeedsTheNameInACertificate(String listening, String advertised, String local) {
        assertThat(new ClientUrls(List.of(listening), List.of(advertised)).local())
                .isEqualTo(local);
    }
}
