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
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @Test
    @Tag("long")
    void theExampleIsInstalledIntoAServingMember() throws Exception {
        try (Server member = Server.startEmbedded(Server.Kind.QUOIN, folder.resolve("data"));
                Client client = new Client(member.clientPort())) {
            client.putWhenServed("key1", "v");
            member.quoin("bundle", "install", new OwnProviders(folder).wrapper().toString());
            client.putWhenServed("key2", "v");
            assertThat(member.quoin("status")).contains(WRAPPER);

            member.quoin("bundle", "uninstall", WRAPPER);
            assertThat(client.range("key")).containsKeys("key1", "key2");
        }
    }

    /** Nothing may depend on the names or the classes of Quoin's own providers. */
    @ParameterizedTest(name = "Quoin''s are left out: {0}")
    @ValueSource(booleans = {true, false})
    @Tag("long")
    void aClusterRunsOnAWrapperAndOnAReplacementOfEveryService(boolean leftOut) throws Exception {
        List<String> replaced = new ArrayList<>(List.of("raft", "wal", "snapshot", "mvcc", "v2store", "auth", "peer"));
        if (leftOut) {
            // Beside the disk, this bundle has services that a member must have only once.
            replaced.add("env");
        }
        OwnProviders providers = new OwnProviders(Files.createDirectory(folder.resolve("jars")));
        providers.wrapper();
        for (String bundle : replaced) {
            providers.renamed(bundle);
        }
        Path home = build("cluster,auth" + (leftOut ? ",-" + String.join(",-", replaced) : ""), "--bundle=jars");
        assertThat(Files.exists(home.resolve("system/dev/quoin/wal"))).isEqualTo(!leftOut);

        try (Cluster cluster = Cluster.of(folder, List.of(Server.Kind.QUOIN, Server.Kind.QUOIN), each -> {})) {
            Server member = cluster.member(0).program(home.resolve("bin/etcd"));
            cluster.member(1).embedded();
            cluster.start();
            try (Client client = new Client(member.clientPort())) {
                client.putWhenServed("key1", "v");
                member.awaitLine(WRAPPER_LINE);
                member.restart();
                client.putWhenServed("key2", "v");
                assertThat(client.range("key")).containsKeys("key1", "key2");
            }
            for (String command : List.of("status", "bundles")) {
                assertThat(member.quoin(command))
                        .contains(WRAPPER)
                        .contains(replaced.stream().map("com.example."::concat).toList());
            }
        }
    }

    @Test
    @Tag("long")
    void aBundleWithQuoinsNameReplacesItForTheMemberAndTheTools() throws Exception {
        Path home = build("", "--bundle=" + new OwnProviders(folder).patched());
        assertThat(home.resolve("system/dev/quoin/wal")).doesNotExist();
        new Shell(folder).run(home + "/bin/share-classes");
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

    private Path build(String features, String bundles) throws Exception {
        new Shell(folder).run("""
                        '%s/bin/quoin-distribution' --features=api-v3,storage-xodus,%s %s --tools=etcdutl --output=own.tar.gz
                        tar xzf own.tar.gz
                        """.formatted(Features.HOME, features, bundles));
        return folder.resolve("own");
    }
}
