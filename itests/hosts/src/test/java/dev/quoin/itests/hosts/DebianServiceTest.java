package dev.quoin.itests.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The scripts of {@code quoin.service}, under a temporary root and with a stand-in for {@code bin/etcd}. */
final class DebianServiceTest {
    private static final Path SCRIPTS = Path.of("../../distribution/deb/usr/lib/quoin/service");
    private static final int REFUSED = 78;

    @TempDir
    Path root;

    @BeforeEach
    void install() throws IOException {
        write("service/start", Files.readString(SCRIPTS.resolve("start")));
        write("bin/etcd", "#!/bin/sh\necho \"name=$ETCD_NAME data=$ETCD_DATA_DIR flags=$*\"\n");
        Program.output("chmod", "+x", root.resolve("bin/etcd"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--enable-v2 --data-dir other", "--wal-dir=var/lib/etcd/default/member/wal"})
    void refusesAnEmptyClusterBesideEtcdsData(String flags) throws IOException {
        member("var/lib/etcd/default");
        Output output = start("", flags);
        assertThat(output.status()).isEqualTo(REFUSED);
        assertThat(output.text())
                .contains("etcd has data in /var/lib/etcd/default\n")
                .doesNotContain("flags=");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ETCD_DATA_DIR=/srv/old\r\n", " ETCD_DATA_DIR = \"/srv/old/\"",
                        "ETCD_DATA_DIR='/srv/old'\n#ETCD_DATA_DIR=/srv/unused",
                "DAEMON_ARGS=\"--data-dir /srv/old --debug\"", "ETCD_CONFIG_FILE=/etc/etcd.yml",
                        "DAEMON_ARGS=\"--config-file=/etc/etcd.yml\""
            })
    void findsTheDirectoryThatEtcdsSettingsName(String settings) throws IOException {
        member("srv/old");
        member("srv/unused");
        write("etc/etcd.yml", "data-dir: '/srv/old'\n");
        write("etc/default/etcd", settings);
        assertThat(find()).isEqualTo("/srv/old\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"QUOIN_IGNORE_ETCD_DATA=true", "ETCD_DATA_DIR=own", "ETCD_PROXY=on"})
    void startsSilentlyIfNoDataIsMissed(String variable) throws IOException {
        member("var/lib/etcd/default");
        member("own");
        assertThat(start(variable, "").text()).startsWith("name=");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--initial-cluster-state existing", "-config-file=etcd.yml"})
    void onlyMentionsTheDataIfTheMemberMayGetItOtherwise(String flags) throws IOException {
        member("var/lib/etcd/default");
        assertThat(start("", flags).text()).contains("/var/lib/etcd/default", "flags=" + flags);
    }

    @Test
    void namesANewMemberAfterTheHostAtEveryStart() throws IOException {
        String named = "name=" + Program.output("uname", "-n").strip() + " ";
        assertThat(start("", "").text()).startsWith(named);
        write("data/member/snap/backend/active", "");
        assertThat(start("", "").text()).startsWith(named);
    }

    @Test
    void keepsTheNameOfTheFirstRelease() throws IOException {
        assertThat(start("ETCD_INITIAL_CLUSTER=default=http://localhost:2380", "")
                        .text())
                .startsWith("name= ");
        write("data/member/snap/backend/active", "");
        assertThat(start("", "").text()).startsWith("name= ");
    }

    @Test
    void flagsReplaceTheDefaults() throws IOException {
        assertThat(start("ETCD_DATA_DIR=/var/lib/quoin/default", "--name a --data-dir=b")
                        .text())
                .isEqualTo("name= data= flags=--name a --data-dir=b\n");
    }

    private String find() throws IOException {
        return Program.output("env", "DPKG_ROOT=" + root, "sh", SCRIPTS.resolve("find-etcd-data"));
    }

    private Output start(String variables, String flags) throws IOException {
        write("found", find());
        String command = "env -i PATH=\"$PATH\" ETCD_DATA_DIR=data " + variables + " sh service/start found " + flags;
        return Program.run(new ProcessBuilder("sh", "-c", command).directory(root.toFile()), "");
    }

    private void member(String directory) throws IOException {
        write(directory + "/member/snap/db", "");
        write(directory + "/member/wal/0.wal", "");
    }

    private void write(String path, String text) throws IOException {
        Files.createDirectories(root.resolve(path).getParent());
        Files.writeString(root.resolve(path), text);
    }
}
