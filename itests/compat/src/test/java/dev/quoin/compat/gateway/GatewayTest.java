package dev.quoin.compat.gateway;

import static dev.quoin.compat.gateway.GatewayClient.base64;
import static dev.quoin.compat.gateway.GatewayClient.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonParser;
import dev.quoin.compat.Embedded;
import dev.quoin.itests.support.Etcdctl;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.Iterator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the session script cannot express: streams, WebSockets, HTTP/2, disconnects and hot swap. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
class GatewayTest {

    private Server server;
    private GatewayClient web;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {

        server = Embedded.start(Server.Kind.QUOIN, directory.resolve("data"));
        web = new GatewayClient(server.endpoint());
    }

    @AfterAll
    void stop() throws IOException {
        server.close();
    }

    @Test
    void streamsAWatchAsLines() throws Exception {
        try (Stream<String> body = lines("/v3/watch", json("{'create_request':{'key':%s}}", "line"))) {
            Iterator<String> lines = body.iterator();
            assertThat(lines.next()).startsWith("{\"result\":{\"header\":").endsWith("\"created\":true}}");
            web.ok("/v3/kv/put", json("{'key':%s,'value':%s}", "line", "1"));
            assertThat(lines.next()).contains(json("'events':[{'kv':{'key':%s", "line"));
            web.ok("/v3/kv/deleterange", json("{'key':%s}", "line"));
            assertThat(lines.next()).contains(json("'events':[{'type':'DELETE'"));
        }
    }

    @Test
    void answersEachRequestOfABodyThatIsStillOpen() throws Exception {
        web.ok("/v3/lease/grant", json("{'ID':7,'TTL':600}"));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.clientPort())) {
            BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            write(socket, "POST /v3/lease/keepalive HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n");
            for (int i = 0; i < 3; i++) {
                write(socket, "5\r\n{\"ID\"\r\n3\r\n:7}\r\n");
                assertThat(in.lines().filter(line -> line.startsWith("{")).findFirst())
                        .hasValueSatisfying(line -> assertThat(line).endsWith(json("'ID':'7','TTL':'600'}}")));
            }
        }
    }

    @Test
    void servesStreamsAndSingleCallsOverWebSocket() throws Exception {
        try (GatewayClient.Socket watch = web.open("/v3/watch", "");
                GatewayClient.Socket put = web.open("/v3/kv/put", "")) {
            watch.send(json("{'create_request':{'key':%s,'watch_id':5}}", "socket"));
            assertThat(watch.next()).endsWith(json("'watch_id':'5','created':true}}"));
            String large = "v".repeat(600_000);
            put.send(json("{'key':%s,'value':%s}", "socket", large));
            assertThat(put.next()).startsWith("{\"header\":");
            assertThat(put.next()).isEqualTo(GatewayClient.Socket.CLOSED);
            assertThat(watch.next()).endsWith(json("'value':%s}}]}}", large));
            watch.send(json("{'cancel_request':{'watch_id':5}}"));
            assertThat(watch.next()).endsWith(json("'canceled':true}}"));
            watch.send("nonsense");
            assertThat(watch.next()).startsWith("{\"error\":").contains("invalid character 'o' in literal null");
            assertThat(watch.next()).isEqualTo(GatewayClient.Socket.CLOSED);
        }
    }

    @Test
    void servesHttp2() throws Exception {
        String out = Program.output(
                "curl",
                "-sS",
                "--http2-prior-knowledge",
                "-w",
                " HTTP/%{http_version}",
                "-d",
                json("{'ID':8}{'ID':9}"),
                server.endpoint() + "/v3/lease/keepalive");
        assertThat(out).contains(json("'ID':'8'}}\n"), json("'ID':'9'}}\n")).endsWith(" HTTP/2");
    }

    @Test
    void returnsALargeRangeWholeAndRefusesALargeBody() throws Exception {
        String value = "x".repeat(1_000_000);
        for (int i = 0; i < 6; i++) {
            web.ok("/v3/kv/put", json("{'key':%s,'value':%s}", "large/" + i, value));
        }
        String body = web.ok("/v3/kv/range", json("{'key':%s,'range_end':%s}", "large/", "large0"));
        JsonArray kvs = JsonParser.parseString(body).getAsJsonObject().getAsJsonArray("kvs");
        assertThat(kvs.asList())
                .hasSize(6)
                .allMatch(kv -> kv.getAsJsonObject().get("value").getAsString().equals(base64(value)));

        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.clientPort())) {
            // Refused when it passes the limit, long before its announced end.
            write(socket, "POST /v3/kv/put HTTP/1.1\r\nHost: x\r\nContent-Length: 1000000000\r\n\r\n{\"value\":\"");
            write(socket, "A".repeat(4 << 20));
            BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            assertThat(in.readLine()).startsWith("HTTP/1.1 429");
        }
    }

    @Test
    void streamsASnapshotWithItsChecksum() throws Exception {
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        try (Stream<String> lines = lines("/v3/maintenance/snapshot", "")) {
            lines.map(line -> JsonParser.parseString(line).getAsJsonObject().getAsJsonObject("result"))
                    .forEach(piece -> received.writeBytes(
                            Base64.getDecoder().decode(piece.get("blob").getAsString())));
        }
        byte[] file = received.toByteArray();
        int end = file.length - 32;
        assertThat(MessageDigest.getInstance("SHA-256").digest(Arrays.copyOf(file, end)))
                .isEqualTo(Arrays.copyOfRange(file, end, file.length));
    }

    @Test
    void aWaiterThatDisconnectsOrLosesItsLeaseDoesNotGetTheLock() throws Exception {
        web.ok("/v3/lease/grant", json("{'ID':17,'TTL':600}"));
        web.ok("/v3/lock/lock", json("{'name':%s,'lease':17}", "m"));
        web.ok("/v3/lease/grant", json("{'ID':18,'TTL':600}"));
        String request = json("{'name':%s,'lease':18}", "m");
        try (Stream<String> body = lines("/v3/watch", json("{'create_request':{'key':%s}}", "m/12"))) {
            Iterator<String> waiterKey = body.iterator();
            assertThat(waiterKey.next()).contains("created");
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.clientPort())) {
                write(socket, "POST /v3/lock/lock HTTP/1.1\r\nHost: x\r\nContent-Length: " + request.length());
                write(socket, "\r\n\r\n" + request);
                assertThat(waiterKey.next()).doesNotContain("DELETE");
            }
            assertThat(waiterKey.next()).contains("DELETE");

            try (GatewayClient.Socket waiter = web.open("/v3/lock/lock", "")) {
                waiter.send(request);
                assertThat(waiterKey.next()).doesNotContain("DELETE");
                web.ok("/v3/lease/revoke", json("{'ID':18}"));
                web.ok("/v3/lock/unlock", json("{'key':%s}", "m/11"));
                assertThat(waiter.next()).contains("mutex: session is expired");
            }
        }
    }

    @Test
    void etcdctlAndTheElectionServiceShareOneQueue() throws Exception {
        try (GatewayClient.Socket leaders = web.open("/v3/election/observe", "");
                GatewayClient.Socket candidate = web.open("/v3/election/campaign", "")) {
            leaders.send(json("{'name':%s}", "e"));
            Process etcdctl = Etcdctl.process("--endpoints=" + server.endpoint(), "elect", "e", "etcdctl")
                    .start();
            try {
                assertThat(leaders.next()).contains(json("'value':%s", "etcdctl"));
                candidate.send(json("{'name':%s,'value':%s}", "e", "service"));
                // It prints its key when it handles the signal by resigning.
                assertThat(new BufferedReader(new InputStreamReader(etcdctl.getInputStream(), UTF_8)).readLine())
                        .startsWith("e/");
                assertThat(web.ok("/v3/election/leader", json("{'name':%s}", "e")))
                        .contains(base64("etcdctl"));
                etcdctl.toHandle().destroy();
                assertThat(candidate.next()).contains(json("'leader':{'name':%s", "e"));
                assertThat(leaders.next()).contains(json("'value':%s", "service"));
            } finally {
                etcdctl.destroyForcibly();
            }
        }
    }

    @Test
    @Tag("long")
    void stopsAndStartsOnTheOpenPort() throws Exception {
        try (Stream<String> body = lines("/v3/watch", json("{'create_request':{'key':%s}}", "swap"))) {
            Iterator<String> watch = body.iterator();
            assertThat(watch.next()).contains("created");
            quoin("stop");
            assertThat(watch.next()).contains("\"grpc_code\":14", "etcdserver: server stopped");
            assertThat(watch.hasNext()).isFalse();
        }
        assertThat(web.post("/v3/kv/range", json("{'key':%s}", "swap")).statusCode())
                .isEqualTo(503);
        assertThat(server.etcdctl("put", "swap", "1").status()).isZero();
        quoin("start");
        assertThat(web.ok("/v3/kv/range", json("{'key':%s}", "swap"))).contains(json("'value':%s", "1"));
    }

    private void quoin(String verb) throws Exception {
        server.quoin("bundle", verb, "v3.gateway");
    }

    private Stream<String> lines(String path, String body) throws Exception {
        return web.post(path, body, HttpResponse.BodyHandlers.ofLines()).body();
    }

    private static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(UTF_8));
    }
}
