package dev.quoin.proxy.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.discovery.SrvRecord;
import dev.quoin.itests.support.Ports;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
final class TcpGatewayTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private static SrvRecord endpoint(int port, int priority, int weight) {
        return new SrvRecord(false, "127.0.0.1", port, priority, weight);
    }

    private static ServerSocketChannel listen(int port) throws IOException {
        return ServerSocketChannel.open().bind(new InetSocketAddress(LOOPBACK, port));
    }

    @Test
    void picksByPriorityThenByWeight() {
        SrvRecord light = endpoint(1, 1, 10);
        SrvRecord heavy = endpoint(2, 1, 30);
        SrvRecord spare = endpoint(3, 2, 100);
        EndpointPicker picker = new EndpointPicker(List.of(spare, light, heavy), new Random(1));
        List<SrvRecord> picks =
                Stream.generate(() -> picker.pick(Set.of())).limit(4000).toList();
        assertThat(picks).doesNotContain(spare);
        assertThat(Collections.frequency(picks, heavy)).isBetween(2900, 3100);
        picker.deactivate(light);
        picker.deactivate(heavy);
        assertThat(picker.pick(Set.of())).isEqualTo(spare);
        assertThat(picker.pick(Set.of(spare, heavy))).isEqualTo(light);
        assertThat(picker.pick(Set.of(spare, heavy, light))).isNull();
    }

    @Test
    void takesUnweightedEndpointsInTurn() {
        EndpointPicker picker = new EndpointPicker(List.of(endpoint(1, 0, 0), endpoint(2, 0, 0)), new Random(1));
        assertThat(Stream.generate(() -> picker.pick(Set.of()).port()).limit(4)).containsExactly(1, 2, 1, 2);
    }

    @Test
    void skipsADeadEndpointAndReturnsToIt() throws Exception {
        int preferred = Ports.free();
        int spare = Ports.free();
        try (TcpGateway gateway = new TcpGateway(List.of(endpoint(preferred, 1, 0), endpoint(spare, 2, 0)), 50)) {
            int port = gateway.listen(new InetSocketAddress(LOOPBACK, 0));
            try (ServerSocketChannel member = listen(spare)) {
                assertCarries(port, member);
            }
            try (ServerSocketChannel member = listen(preferred)) {
                try (Socket probe = member.socket().accept()) {
                    assertThat(probe.getInputStream().read()).isEqualTo(-1);
                }
                assertCarries(port, member);
            }
            try (Socket client = new Socket(LOOPBACK, port)) {
                assertThat(client.getInputStream().read()).isEqualTo(-1);
            }
        }
    }

    /** The client half-closes, and still gets its answer. Connections without data are the gateway's probes. */
    private static void assertCarries(int port, ServerSocketChannel member) throws IOException {
        try (Socket client = new Socket(LOOPBACK, port)) {
            client.getOutputStream().write("ping".getBytes(UTF_8));
            client.shutdownOutput();
            for (byte[] request = {}; request.length == 0; ) {
                try (Socket served = member.socket().accept()) {
                    request = served.getInputStream().readAllBytes();
                    served.getOutputStream().write(request);
                }
            }
            assertThat(client.getInputStream().readAllBytes()).asString(UTF_8).isEqualTo("ping");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void stopsTheWriterWhileTheOtherSideReadsNothing(boolean upstream) throws Exception {
        try (ServerSocketChannel member = listen(0);
                TcpGateway gateway =
                        new TcpGateway(List.of(endpoint(member.socket().getLocalPort(), 0, 0)), 0);
                SocketChannel client = SocketChannel.open(
                        new InetSocketAddress(LOOPBACK, gateway.listen(new InetSocketAddress(LOOPBACK, 0))));
                SocketChannel served = member.accept();
                Selector selector = Selector.open()) {
            SocketChannel writer = upstream ? client : served;
            writer.configureBlocking(false).register(selector, SelectionKey.OP_WRITE);
            long limit = 128 << 20; // Far more than the kernel buffers.
            long written = 0;
            while (written < limit && selector.select(key -> {}, 300) > 0) {
                written += writer.write(ByteBuffer.allocate(1 << 20));
            }
            writer.shutdownOutput();
            assertThat(written).isLessThan(limit);
            assertThat((upstream ? served : client)
                            .socket()
                            .getInputStream()
                            .transferTo(OutputStream.nullOutputStream()))
                    .isEqualTo(written);
        }
    }

    @Test
    void refusesBadAddressesInEtcdsWords() {
        assertThatThrownBy(() -> Addresses.endpoints(List.of("nohost")))
                .hasMessage("error parsing endpoint \"nohost\"");
        assertThatThrownBy(() -> Addresses.listen("127.0.0.1:1", Addresses.endpoints(List.of("https://127.0.0.1:1/"))))
                .hasMessageEndingWith("should not resolve to the gateway listen addr (127.0.0.1:1)");
    }
}
