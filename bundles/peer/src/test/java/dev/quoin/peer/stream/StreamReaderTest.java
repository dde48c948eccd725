package dev.quoin.peer.stream;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.endpoint.MemberUrl;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.peer.LocalPeer;
import dev.quoin.common.netty.Gate;
import dev.quoin.gocompat.net.ProxyRules;
import dev.quoin.peer.http.Dialer;
import dev.quoin.peer.http.PeerLoops;
import dev.quoin.peer.http.TlsSource;
import dev.quoin.peer.http.UrlPicker;
import dev.quoin.peer.wire.StreamType;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.EventExecutor;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StreamReaderTest {

    @Test
    void dialsAgainIfTheConnectionClosesBeforeItsRequest() throws Exception {
        EventLoop loop = new DefaultEventLoop();
        CompletableFuture<Void> closed = new CompletableFuture<>();
        try (PeerLoops loops = PeerLoops.start();
                ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            peer.setSoTimeout(60_000);
            StreamReader reader = reader(loops, loop, peer.getLocalPort(), new Absence(() -> false, () -> {}));
            // The reader's loop is busy from its dial until the connection has closed.
            loop.execute(() -> {
                reader.start();
                loop.execute(closed::join);
            });
            try (Socket first = peer.accept()) {
                first.shutdownOutput();
                assertThat(first.getInputStream().read()).isNegative();
            }
            // Netty reports the close in a later task of the connection's loop.
            for (EventExecutor other : loops.loops()) {
                other.submit(() -> {}).get();
                other.submit(() -> {}).get();
            }
            closed.complete(null);

            try (Socket second = peer.accept()) {
                assertThat(second.getInputStream().readNBytes(16))
                        .asString(US_ASCII)
                        .isEqualTo("GET /raft/stream");
            }
            reader.close();
        } finally {
            closed.complete(null);
            loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).await();
        }
    }

    @Test
    void dialsAgainAfterTheReportOfADepartureHasThrown() throws Exception {
        CountDownLatch reports = new CountDownLatch(2);
        Absence absence = new Absence(() -> false, () -> {
            reports.countDown();
            throw new IllegalStateException("injected");
        });
        for (StreamType type : StreamType.values()) {
            if (type != StreamType.MESSAGE) {
                absence.failed(type, true, 1);
            }
        }
        try (PeerLoops loops = PeerLoops.start();
                Socket notListening = new Socket()) {
            notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            StreamReader reader = reader(loops, loops.loops().next(), notListening.getLocalPort(), absence);
            reader.start();
            assertThat(reports.await(60, TimeUnit.SECONDS)).isTrue();
            reader.close();
        }
    }

    private static StreamReader reader(PeerLoops loops, EventLoop loop, int port, Absence absence) throws Exception {
        return new StreamReader(
                StreamType.MESSAGE,
                new LocalPeer(1, 7, "3.4.23", "3.0.0", List.of(), 1_000),
                2,
                new UrlPicker(List.of(MemberUrl.parse("http://127.0.0.1:" + port))),
                new Dialer(loops, TlsSource.of(null), new Gate(), new ProxyRules(Map.of())),
                loop,
                new PeerStatus(2, System::nanoTime, new PeerMeters(Meters.NONE, 1, 2)),
                (message, bytes) -> {},
                () -> {},
                absence);
    }
}
