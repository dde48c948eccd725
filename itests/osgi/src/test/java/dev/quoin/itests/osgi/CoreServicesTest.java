package dev.quoin.itests.osgi;

import static dev.quoin.itests.support.OwnProviders.WRAPPER;
import static dev.quoin.itests.support.OwnProviders.WRAPPER_LINE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.OwnProviders;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual's wrapper of the WAL, and a user's providers in custom distributions. */
@Tag("felix")
final class CoreServicesTest {
    private static final int EXAMPLE_LINES_MAX = 60;

    @TempDir
    Path folder;

    @Test
    void theExampleIsShortAndThePageQuotesIt() throws Exception {
        var source = Files.readAllLines(OwnProviders.wrapperSource());
        assertThat(source).hasSizeLessThanOrEqualTo(EXAMPLE_LINES_MAX);
        String page = Files.readString(Path.of(System.getProperty("quoin.docs"), "core-services.md"));
        String quoted = page.split("```(java)?", -1)[1].strip();
        assertThat(source)
                .containsSubsequence(
                        quoted.lines().filter(line -> !line.contains("// ")).toList());
    }

    /**
     * Nothing may depend on the names or the classes of Quoin's own providers. The first member's distribution leaves them out, and in the
     * second's they are outranked.
     */
    @Test
    @Tag("long")
    void aClusterRunsOnAWrapperAndOnAReplacementOfEveryService() throws Exception {
        List<String> replaced = List.of("raft", "wal", "snapshot", "mvcc", "v2store", "auth", "peer");
        OwnProviders providers = new OwnProviders(Files.createDirectory(folder.resolve("jars")));
        providers.wrapper();
        for (String bundle : replaced) {
            providers.renamed(bundle);
        }
        Path beside = build("beside", "cluster,auth", "--bundle=jars");
        // Beside the disk, this bundle has services that a member must have only once.
        providers.renamed("env");
        Path alone = build("alone", "cluster,auth,-env,-" + String.join(",-", replaced), "--bundle=jars");
        assertThat(beside.resolve("system/dev/quoin/wal")).exists();
        assertThat(alone.resolve("system/dev/quoin/wal")).doesNotExist();

        try (Cluster cluster = Cluster.of(folder, List.of(Server.Kind.QUOIN, Server.Kind.QUOIN), each -> {})) {
            Server first = cluster.member(0).program(alone.resolve("bin/etcd"));
            Server second = cluster.member(1).program(beside.resolve("bin/etcd"));
            cluster.start();
            try (Client client = new Client(first.clientPort())) {
                client.putWhenServed("key1", "v");
                first.awaitLine(WRAPPER_LINE);
                second.awaitLine(WRAPPER_LINE);
                first.restart();
                client.putWhenServed("key2", "v");
                assertThat(client.range("key")).containsKeys("key1", "key2");
            }
            for (String command : List.of("status", "bundles")) {
                assertThat(List.of(first.quoin(command), second.quoin(command)))
                        .allSatisfy(printed -> assertThat(printed)
                                .contains(WRAPPER)
                                .contains(replaced.stream()
                                        .map("com.example."::concat)
                                        .toList()));
                assertThat(first.quoin(command)).contains("com.example.env");
            }
        }
    }

    @Test
    @Tag("long")
    void aBundleWithQuoinsNameReplacesItForTheMemberAndTheTools() throws Exception {
        Path home = build("own", "", "--bundle=" + new OwnProviders(folder).patched());
        assertThat(home.resolve("system/dev/quoin/wal")).doesNotExist();
        try (Server member = member(home)
                        .variable("QUOIN_FEATURES", "api-v3,storage-xodus")
                        .start();
                Client client = new Client(member.clientPort())) {
            client.putWhenServed("k", "v");
            assertThat(member.quoin("bundles")).containsPattern("dev.quoin.wal +9\\.0\\.0 +running");
            assertThat(member.stop()).isZero();
        }
        Program.output(
                home.resolve("bin/etcdutl"),
                "write-back",
                "--data-dir=" + folder.resolve("data"),
                "--target-version=3.5");
        assertThat(folder.resolve("data/member/snap/db")).isNotEmptyFile();
    }

    private Server member(Path home) {
        return Server.of(Server.Kind.QUOIN, folder.resolve("data")).program(home.resolve("bin/etcd"));
    }

    private Path build(String name, String features, String bundles) throws Exception {
        new Shell(folder).run("""
                        '%s/bin/quoin-distribution' --features=api-v3,storage-xodus,%s %s --tools=etcdutl --output=%4$s.tar.gz
                        tar xzf %4$s.tar.gz
                        """.formatted(Features.HOME, features, bundles, name));
        return folder.resolve(name);
    }
}
