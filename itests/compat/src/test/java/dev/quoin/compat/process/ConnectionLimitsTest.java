package dev.quoin.compat.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.compat.Embedded;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.RawHttp2;
import dev.quoin.itests.support.RawHttp2.Frame;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What a connection may do, and how long a silent one lives. */
@Tag("long")
class ConnectionLimitsTest {

    private static final int ENHANCE_YOUR_CALM = 11;
    private static final int MAX_CONCURRENT_STREAMS = 3;
    private static final int PATIENCE_MILLIS = 60_000;
    private static final int PINGS = 20;

    /** A range or a put of the key "k". */
    private static final byte[] KEY = RawHttp2.message(new byte[] {0x0a, 1, 'k'});

    /** How long a ping may go unanswered: a client that does answer may be held up. */
    private static final long ANSWER_SECONDS = 10;

    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource(Kind.class)
    void sendsAwayAClientThatPingsMoreOftenThanItMay(Kind kind) throws IOException {
        try (Server server = start(kind, "--grpc-keepalive-min-time=1h");
                RawHttp2 client = new RawHttp2(server.clientPort(), PATIENCE_MILLIS)) {
            client.watch();
            Frame goAway = pingUntilSentAway(client);
            assertThat(goAway.errorCode()).isEqualTo(ENHANCE_YOUR_CALM);
            assertThat(goAway.debugData()).isEqualTo("too_many_pings");
            assertThat(client.read()).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void tellsHowManyStreamsItTakesAndLetsAClientPingAsOftenAsItMay(Kind kind) throws Exception {
        try (Server server = start(kind, "--max-concurrent-streams=7", "--grpc-keepalive-min-time=10ms");
                RawHttp2 client = new RawHttp2(server.clientPort(), PATIENCE_MILLIS)) {
            Frame settings = client.await(RawHttp2.SETTINGS).orElseThrow();
            assertThat(settings.setting(MAX_CONCURRENT_STREAMS)).isEqualTo(7);
            client.watch();
            for (int i = 0; i < PINGS; i++) {
                // The pace is what is tested.
                TimeUnit.MILLISECONDS.sleep(100);
                client.ping();
                assertThat(client.await(RawHttp2.PING)).isPresent();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void dropsAClientThatAnswersNoPing(Kind kind) throws IOException {
        String timeout = "--grpc-keepalive-timeout=" + ANSWER_SECONDS + "s";
        try (Server server = start(kind, "--grpc-keepalive-interval=1s", timeout);
                RawHttp2 dead = new RawHttp2(server.clientPort(), PATIENCE_MILLIS);
                RawHttp2 alive = new RawHttp2(server.clientPort(), PATIENCE_MILLIS)) {
            dead.watch();
            alive.watch();
            assertThat(dead.await(RawHttp2.PING)).isPresent();
            long asked = System.nanoTime();
            Frame ping = alive.await(RawHttp2.PING).orElseThrow();
            // Answers for as long as the server waits for the other, and is asked again after that.
            while (System.nanoTime() - asked < TimeUnit.SECONDS.toNanos(ANSWER_SECONDS)) {
                alive.acknowledge(ping);
                ping = alive.await(RawHttp2.PING).orElseThrow();
            }
            Optional<Frame> last = dead.read();
            while (last.isPresent()) {
                last = dead.read();
            }
        }
    }

    /** etcd serves its TLS port with Go's HTTP server, and its plain port with gRPC's. */
    @ParameterizedTest
    @CsvSource({"ETCD, false", "ETCD, true", "QUOIN, false", "QUOIN, true"})
    void pingsStreamsHeadersSignalsAndTheStopAreEtcds(Kind kind, boolean tls) throws Exception {
        Release newest = Collections.max(Release.tested(), Comparator.comparing(Release::toString));
        try (Server server = Server.of(kind, directory.resolve("data")).variable("QUOIN_HEAP", "512m")) {
            server.at(newest);
            (tls ? server.clientTls().flags("--auto-tls") : server).start();
            Callable<RawHttp2> connect = () -> tls
                    ? RawHttp2.withTls(server.clientPort(), server.data(), PATIENCE_MILLIS)
                    : new RawHttp2(server.clientPort(), PATIENCE_MILLIS);
            for (String signal :
                    List.of("USR1", "USR2", "PIPE", "ALRM", "XCPU", "XFSZ", "VTALRM", "PROF", "IO", "PWR", "40")) {
                Program.output("sh", "-c", "kill -" + signal + " " + server.pid());
            }
            try (RawHttp2 idle = connect.call();
                    RawHttp2 watching = connect.call()) {
                watching.watch();
                assertThat(idle.survivesPings(PINGS)).isEqualTo(tls);
                assertThat(watching.survivesPings(PINGS)).isEqualTo(tls);
            }
            for (int bytes : List.of(1_000_000, 2_000_000, 17_000_000)) {
                try (RawHttp2 client = connect.call()) {
                    assertThat(client.servesHeader("KV/Range", KEY, bytes))
                            .as("a header of %d bytes is served", bytes)
                            .isEqualTo(bytes < (tls ? 1 << 20 : 16 << 20));
                }
            }
            // etcd 3.4 ends the calls in flight at once.
            if (kind == Kind.QUOIN || Release.NEWER.contains(newest)) {
                try (RawHttp2 client = connect.call()) {
                    finishesAPutBehindManyWatchesAfterSigterm(server, client);
                }
                server.awaitExit();
            }
        }
    }

    /** Three eighths of this heap hold fewer than 3,072 connections. */
    @Test
    void idleConnectionsUseTheHeapOfTheKeysUntilTheKeysNeedIt() throws Exception {
        List<Socket> held = new ArrayList<>();
        try (Server server = Server.start(Kind.QUOIN, directory.resolve("data"), Map.of("QUOIN_HEAP", "96m"));
                RawHttp2 writer = new RawHttp2(server.clientPort(), PATIENCE_MILLIS)) {
            writer.roundTrip();
            Await.until("the member takes more than its share", () -> fill(server, held) > 3_072);
            assertThat(server.page("/health")).contains("true");
            try (Socket silent = new Socket(InetAddress.getLoopbackAddress(), server.clientPort())) {
                silent.setSoTimeout(PATIENCE_MILLIS / 2);
                assertThat(silent.getInputStream().read()).isNegative();
            }

            Random random = new Random(1);
            for (int i = 0; i < 80; i++) {
                byte[] key = new byte[200_000];
                random.nextBytes(key);
                int put = writer.call("KV/Put");
                PutRequest request =
                        PutRequest.newBuilder().setKey(ByteString.copyFrom(key)).build();
                writer.data(put, RawHttp2.message(request.toByteArray()), true);
                assertThat(writer.answered(put)).isTrue();
            }
            server.awaitLine("the keys need their memory");
            writer.roundTrip();
        } finally {
            for (Socket socket : held) {
                socket.close();
            }
        }
    }

    /** Adds idle HTTP/2 connections until the member refuses one, and returns the number of all. */
    private static int fill(Server server, List<Socket> held) throws IOException {
        byte[] preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.US_ASCII);
        while (true) {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.clientPort());
            socket.setSoTimeout(PATIENCE_MILLIS);
            socket.getOutputStream().write(preface);
            if (socket.getInputStream().read() < 0) {
                socket.close();
                return held.size();
            }
            held.add(socket);
        }
    }

    private static void finishesAPutBehindManyWatchesAfterSigterm(Server server, RawHttp2 client) throws IOException {
        for (int i = 0; i < 2_000; i++) {
            client.watch();
        }
        int put = client.call("KV/Put");
        client.roundTrip();
        server.process().destroy();
        assertThat(client.await(RawHttp2.GO_AWAY).orElseThrow().errorCode()).isZero();
        // The request is slower than a stop that does not wait.
        Await.millis(1_500);
        client.data(put, KEY, true);
        assertThat(client.answered(put)).as("the put succeeds").isTrue();
    }

    private Server start(Kind kind, String... options) throws IOException {
        return Embedded.start(kind, directory.resolve("data"), options);
    }

    private static Frame pingUntilSentAway(RawHttp2 client) throws IOException {
        for (int i = 0; i < PINGS; i++) {
            client.ping();
            Optional<Frame> answer = client.read();
            while (answer.isPresent() && answer.get().type() != RawHttp2.PING) {
                if (answer.get().type() == RawHttp2.GO_AWAY) {
                    return answer.get();
                }
                answer = client.read();
            }
        }
        throw new AssertionError(PINGS + " pings at once and not sent away");
    }
}
