package dev.quoin.compat.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.RawHttp2;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Clients whose host forgets their connections without a word, as after a power cut, on the plain port and on the TLS port. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
class HalfOpenConnectionsTest {
    private static final int PATIENCE_MILLIS = 60_000;

    /** TCP's first keep-alive probe is due after 30 s. */
    private static final Duration PROBED = Duration.ofSeconds(50);

    /** A range of the key "k". */
    private static final byte[] RANGE = RawHttp2.message(new byte[] {0x0a, 1, 'k'});

    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource(Kind.class)
    void theirWatchesEndAtTheFirstProbeAndIdleClientsStay(Kind kind) throws Exception {
        int tlsPort = Ports.free();
        int plainRelay = Ports.free();
        int tlsRelay = Ports.free();
        try (Server server = Server.of(kind, directory.resolve("data")).alwaysEmbedded()) {
            server.at(Collections.max(Release.tested(), Comparator.comparing(Release::toString)))
                    .flags("--auto-tls", "--listen-client-urls=" + server.endpoint() + ",https://127.0.0.1:" + tlsPort)
                    .start();
            try (Program plainHost = relay(plainRelay, server.clientPort());
                    Program tlsHost = relay(tlsRelay, tlsPort);
                    RawHttp2 idle = new RawHttp2(server.clientPort(), PATIENCE_MILLIS);
                    RawHttp2 idleWithTls = RawHttp2.withTls(tlsPort, server.data(), PATIENCE_MILLIS)) {
                assertServed(idle, idleWithTls);
                try (RawHttp2 plain = new RawHttp2(plainRelay, PATIENCE_MILLIS);
                        RawHttp2 tls = RawHttp2.withTls(tlsRelay, server.data(), PATIENCE_MILLIS)) {
                    plain.watch();
                    tls.watch();
                    assertServed(plain, tls);
                    Await.until("both watches have begun", () -> hasWatchStreams(server, 2));
                    assertThat(plainHost.stop()).as(plainHost.log()).isZero();
                    assertThat(tlsHost.stop()).as(tlsHost.log()).isZero();
                }
                Await.that("the member has not been told")
                        .during(Duration.ofSeconds(3))
                        .until(() -> hasWatchStreams(server, 2));
                Await.that("the watches end")
                        .atMost(PROBED)
                        .pollInterval(Duration.ofSeconds(1))
                        .until(() -> hasWatchStreams(server, 0));
                assertServed(idle, idleWithTls);
            }
        }
    }

    private Program relay(int port, int target) throws IOException {
        Program relay = Program.start(
                new ProcessBuilder(
                        "python3",
                        "src/test/resources/vanishing-relay.py",
                        Integer.toString(port),
                        Integer.toString(target)),
                directory.resolve(port + ".log"));
        relay.awaitLine("listening");
        return relay;
    }

    private static void assertServed(RawHttp2... clients) throws IOException {
        for (RawHttp2 client : clients) {
            int stream = client.call("KV/Range");
            client.data(stream, RANGE, true);
            assertThat(client.answered(stream)).isTrue();
        }
    }

    private static boolean hasWatchStreams(Server server, int count) {
        return server.page("/metrics").contains("\netcd_debugging_mvcc_watch_stream_total " + count + "\n");
    }
}
