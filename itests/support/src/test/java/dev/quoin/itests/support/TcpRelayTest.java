package dev.quoin.itests.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Times are checked only against lower bounds, which a slow machine cannot break. */
@Timeout(60)
class TcpRelayTest {

    @Test
    void bytesTakeTheHandshakeTheLatencyAndTheirTransmissionTime() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        byte[] bytes = random(10_000);
        try (ServerSocket server = new ServerSocket(0, 1, loopback);
                TcpRelay relay = new TcpRelay(server.getLocalPort())) {
            relay.roundTrip(Duration.ofMillis(60));
            relay.bandwidth(1_000_000);
            long begun = System.nanoTime();
            try (Socket client = new Socket(loopback, relay.port())) {
                client.getOutputStream().write(bytes);
            }
            try (Socket accepted = server.accept()) {
                assertThat(accepted.getInputStream().readNBytes(bytes.length)).isEqualTo(bytes);
                assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThan(Duration.ofMillis(60 + 30 + 80));
                assertThat(accepted.getInputStream().read()).isNegative();
            }
        }
    }

    @Test
    void readsOnWhileEarlierBytesAreInFlight() throws Exception {
        byte[] bytes = random(1 << 20);
        ByteArrayInputStream in = new ByteArrayInputStream(bytes);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Link link = new Link();
        link.latency(Duration.ofMillis(1));
        try (Socket socket = new Socket() {
            @Override
            public InputStream getInputStream() {
                return in;
            }

            @Override
            public OutputStream getOutputStream() {
                Await.until("the last read before the first write", () -> in.available() == 0);
                return out;
            }
        }) {
            new SocketPump(socket, socket, link).run();
        }
        assertThat(out.toByteArray()).isEqualTo(bytes);
    }

    @Test
    void sendersShareTheBandwidthAndIdleTimeIsNotSavedUp() {
        Link link = new Link();
        link.bandwidth(10_000_000);
        assertThat(link.transmit(1_250, 0)).isEqualTo(1_000_000);
        assertThat(link.transmit(1_250, 0)).isEqualTo(2_000_000);
        assertThat(link.transmit(1_250, 9_000_000)).isEqualTo(10_000_000);
    }

    private static byte[] random(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return bytes;
    }
}
