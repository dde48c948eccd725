package dev.quoin.compat.manual;

import static dev.quoin.itests.support.Server.Kind.QUOIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quoin.compat.proxy.CommandLines;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Etcdutl;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Tools;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The features of the README whose other tests need etcd, its etcdctl or a browser, each once on an embedded member. */
@Tag("smoke")
final class HeadlinesTest {
    private static Server member;

    @TempDir
    Path directory;

    @BeforeAll
    static void start(@TempDir Path shared) throws IOException {
        member = Server.startEmbedded(QUOIN, shared.resolve("data"), "--enable-v2", "--enable-console");
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    @Test
    void switchesBetweenTheThreeBackendsWhileItServes() throws IOException {
        String previous = "none";
        put(member, "backend", previous);
        for (String backend : List.of("mvstore", "memory", "xodus")) {
            member.quoin("backend", "switch", backend);
            assertThat(member.quoin("backend", "list")).containsPattern(backend + " +yes");
            assertThat(get(member, "backend")).isEqualTo(previous);
            put(member, "backend", backend);
            previous = backend;
        }
    }

    @Test
    void servesThroughTheTcpGatewayAndTheGrpcProxy() throws IOException {
        try (Server proxy = CommandLines.grpcProxy(QUOIN, directory, member.endpoint(), "--namespace=proxied/");
                Server gateway = CommandLines.start(
                        QUOIN,
                        directory,
                        "gateway",
                        "start",
                        "--listen-addr=127.0.0.1:PORT",
                        "--endpoints=127.0.0.1:" + proxy.clientPort())) {
            proxy.awaitLine("started gRPC proxy");
            gateway.awaitLine("ready to proxy client requests");
            put(gateway, "pear", "green");
        }
        assertThat(get(member, "proxied/pear")).isEqualTo("green");
    }

    @Test
    void servesTheV2ApiThroughTheV2Proxy() throws Exception {
        try (Server proxy = CommandLines.start(
                QUOIN,
                directory,
                "--proxy=on",
                "--data-dir=proxy",
                "--listen-client-urls=http://127.0.0.1:PORT",
                "--initial-cluster=m=" + member.peerUrl())) {
            proxy.awaitLine("endpoints found");
            proxy.awaitLine("listening");
            assertThat(Http.send("PUT", proxy.endpoint() + "/v2/keys/plum", "value=blue")
                            .statusCode())
                    .isEqualTo(201);
        }
        assertThat(member.page("/v2/keys/plum")).contains("\"value\":\"blue\"");
    }

    @Test
    void bootstrapsAClusterByDiscovery() throws Exception {
        String token = member.endpoint() + "/v2/keys/token";
        Http.send("PUT", token + "/_config/size", "value=1");
        int peerPort = Ports.free();
        try (Server found = Server.of(QUOIN, directory)
                .embedded()
                .commandLine(CommandLines.member("found", peerPort, "--discovery=" + token))
                .start()) {
            put(found, "k", "v");
            assertThat(Http.get(token)).contains("found=http://127.0.0.1:" + peerPort);
        }
    }

    @Test
    void restoresAnEarlierRevisionFromTheContinuousBackup() throws IOException {
        Path archive = directory.resolve("archive");
        String snapshot = directory.resolve("export.db").toString();
        ProcessBuilder run = new ProcessBuilder(
                Distribution.program("quoin").toString(),
                "archive",
                "run",
                "--to=" + archive,
                "--endpoints=" + member.endpoint());
        try (Program archiver = Program.start(run, directory.resolve("archiver.log"))) {
            archiver.awaitLine("stored a base snapshot");
            long good = put(member, "document", "good");
            put(member, "document", "overwritten");
            Await.that("the export")
                    .untilAsserted(() -> assertSucceeds(
                            Tools.quoin("archive", "export", "--from=" + archive, "--revision=" + good, snapshot)));
        }
        Path data = directory.resolve("restored");
        assertSucceeds(Etcdutl.run("snapshot", "restore", snapshot, "--data-dir=" + data));
        try (Server restored = Server.startEmbedded(QUOIN, data)) {
            assertThat(get(restored, "document")).isEqualTo("good");
        }
    }

    @Test
    void writesItsDirectoryBackInEtcdsFormatAndTakesItOverAgain() throws IOException {
        Path data = directory.resolve("data");
        try (Server migrating = Server.startEmbedded(QUOIN, data)) {
            put(migrating, "fig", "purple");
            migrating.stop();
            assertSucceeds(Etcdutl.writeBack(data, "3.4"));
            assertThat(data.resolve("member/snap/db")).isRegularFile();
            assertThat(data.resolve("member/snap/backend")).doesNotExist();
            migrating.restart();
            assertThat(get(migrating, "fig")).isEqualTo("purple");
        }
    }

    @Test
    void limitsAPrefix() {
        put(member, "/limited/1", "");
        assertSucceeds(
                Tools.quoin("limit", "set", "--endpoints=" + member.endpoint(), "--prefix=/limited/", "--keys=1"));
        Await.that("the limit")
                .untilAsserted(() -> assertThatThrownBy(() -> put(member, "/limited/" + System.nanoTime(), ""))
                        .hasMessageContaining("limit exceeded"));
    }

    @Test
    void servesTheConsole() {
        assertThat(member.page("/console/")).contains("<script");
        assertThat(member.page("/console/uplot/uPlot.esm.js")).contains("uPlot");
        assertThat(member.page("/console/api/members")).contains(member.peerUrl());
    }

    private static void assertSucceeds(Output output) {
        assertThat(output.status()).as(output.text()).isZero();
    }

    private static long put(Server server, String key, String value) {
        try (Client client = new Client(server)) {
            client.put(key, value);
            return client.revision();
        }
    }

    private static String get(Server server, String key) {
        try (Client client = new Client(server)) {
            var request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
            return client.keyValues()
                    .range(request.build())
                    .getKvs(0)
                    .getValue()
                    .toStringUtf8();
        }
    }
}
