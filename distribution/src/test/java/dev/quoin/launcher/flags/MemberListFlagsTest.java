package dev.quoin.launcher.flags;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.settings.flags.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The defaults that follow from {@code --members}. */
class MemberListFlagsTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({
        "http://127.0.0.2:2380, false, http://127.0.0.2:2380, http://127.0.0.2:2379, http://127.0.0.2:2379",
        "http://a.test:7001, false, http://0.0.0.0:7001, http://a.test:7000, http://0.0.0.0:7000",
        "http://[::1]:2380, true, http://[::1]:2380, https://[::1]:2379, https://[::1]:2379"
    })
    void theOwnEntryGivesAllUrls(String own, boolean tls, String listenPeer, String client, String listenClient)
            throws IOException {
        Settings settings = Launched.with(
                        directory, "--name=a", "--auto-tls=" + tls, "--members=b=http://b.test:2380,a=" + own)
                .settings();
        assertThat(Stream.of(
                                "initial-advertise-peer-urls",
                                "listen-peer-urls",
                                "advertise-client-urls",
                                "listen-client-urls")
                        .flatMap(flag -> settings.list(flag).stream()))
                .containsExactly(own, listenPeer, client, listenClient);
        assertThat(settings.text("initial-cluster")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"a=http://a.test:2380,b=http://b.test:2380", "\n- a=http://a.test:2380\n- b=http://b.test:2380"})
    void aConfigurationFileKeepsWhatItSets(String list) throws IOException {
        Path file = Files.writeString(
                directory.resolve("etcd.yaml"), "name: b\nauto-compaction-retention: '0'\nmembers: " + list + "\n");
        Settings settings = Launched.with(directory, "--config-file=" + file).settings();
        assertThat(settings.list("advertise-client-urls")).containsExactly("http://b.test:2379");
        assertThat(settings.text("auto-compaction-retention")).isEqualTo("0");
    }

    /** etcd takes only the spelling {@code localhost} for an address, so this one is a name like any other. */
    @ParameterizedTest
    @CsvSource({"http://localhost:2382, 127.0.0.1", "http://192.0.2.1:2380, 0.0.0.0"})
    void aNameThatLeadsToLoopbackIsOpenedOnlyThereUnlessAMemberIsElsewhere(String other, String address)
            throws IOException {
        Settings settings = Launched.with(directory, "--name=a", "--members=a=http://LocalHost:2380,b=" + other)
                .settings();
        assertThat(settings.list("listen-peer-urls")).containsExactly("http://" + address + ":2380");
        assertThat(settings.list("listen-client-urls")).containsExactly("http://" + address + ":2379");
    }

    @Test
    void aMemberThatTheListLeavesOutKeepsItsUrlsButAMistypedNameIsRefused() throws IOException {
        Files.writeString(
                Files.createDirectories(directory.resolve("c/member/snap")).resolve("listed-as"),
                "c=http://c.test:2380\n");
        String data = "--data-dir=" + directory.resolve("c");
        Settings settings = Launched.with(directory, "--name=c", data, "--members=a=http://a.test:2380")
                .settings();
        assertThat(settings.list("advertise-client-urls")).containsExactly("http://c.test:2379");
        assertThat(Launched.with(directory, "--name=cc", data, "--members=a=http://a.test:2380")
                        .plan())
                .isEmpty();
    }

    @Test
    void aClientUrlThatIsNotListenedOnIsRefused() throws IOException {
        Launched launched = Launched.with(
                directory, "--name=a", "--members=a=http://a.test:2380", "--listen-client-urls=http://0.0.0.0:4001");
        assertThat(launched.plan()).isEmpty();
        assertThat(launched.err() + launched.log()).contains("set --advertise-client-urls");
    }
}
