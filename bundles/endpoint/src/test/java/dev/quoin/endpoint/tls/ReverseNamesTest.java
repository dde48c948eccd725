package dev.quoin.endpoint.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Against a name server on loopback. */
@Timeout(30)
@SuppressWarnings("AddressSelection") // literal addresses, whose family matters
final class ReverseNamesTest {
    private static final int HEADER_BYTES = 12;
    private static final short PTR = 12;

    private DatagramSocket server;
    private ReverseNames names;

    @BeforeEach
    void listen(@TempDir Path directory) throws IOException {
        server = new DatagramSocket(0, InetAddress.getByName("127.0.0.1"));
        names = new ReverseNames(directory.resolve("hosts"), "dns://127.0.0.1:" + server.getLocalPort());
    }

    @AfterEach
    void close() {
        server.close();
    }

    @ParameterizedTest
    @CsvSource({"a.peers.test, a.clients.test", "a.clients.test, A.Peers.test"})
    void aWildcardMatchesEitherPtrRecord(String first, String second) throws Exception {
        FutureTask<String> question = answerWith(first, second);
        assertThat(HostNames.anyBelongsTo(
                        List.of("*.peers.test"), InetAddress.getByName("127.0.0.1"), names, () -> false))
                .isTrue();
        assertThat(question.get()).isEqualTo(encoded("1.0.0.127.in-addr.arpa"));
    }

    @Test
    void asksForAnIpv6AddressByItsNibbles() throws Exception {
        FutureTask<String> question = answerWith("a.test", "b.test");
        assertThat(names.of(InetAddress.getByName("::1a"))).containsExactly("a.test", "b.test");
        assertThat(question.get()).isEqualTo(encoded("a.1." + "0.".repeat(30) + "ip6.arpa"));
    }

    @Test
    void takesAllLinesAndAliasesOfTheHostsFile() throws IOException {
        Files.writeString(names.hosts(), "127.0.0.2\ta b. # c\n\n#127.0.0.2 d\n127.0.0.20 e\n 127.0.0.2 f\n0:0::1 g\n");
        assertThat(names.of(InetAddress.getByName("127.0.0.2"))).containsExactly("a", "b", "f");
        assertThat(names.of(InetAddress.getByName("::1"))).containsExactly("g");
    }

    @Test
    void givesUpOnASilentServer() throws IOException {
        assertThat(names.of(InetAddress.getByName("127.0.0.2"))).isEmpty();
    }

    /** Answers one question, and returns the name that was asked for. */
    private FutureTask<String> answerWith(String... pointers) {
        FutureTask<String> task = new FutureTask<>(() -> {
            DatagramPacket query = new DatagramPacket(new byte[512], 512);
            server.receive(query);
            ByteBuffer reply = ByteBuffer.allocate(512).put(query.getData(), 0, query.getLength());
            reply.putShort(2, (short) 0x8180).putShort(6, (short) pointers.length);
            for (String pointer : pointers) {
                byte[] name = encoded(pointer).getBytes(US_ASCII);
                reply.putShort((short) (0xc000 | HEADER_BYTES))
                        .putShort(PTR)
                        .putShort((short) 1)
                        .putInt(0);
                reply.putShort((short) name.length).put(name);
            }
            server.send(new DatagramPacket(reply.array(), reply.position(), query.getSocketAddress()));
            return new String(query.getData(), HEADER_BYTES, query.getLength() - HEADER_BYTES - 4, US_ASCII);
        });
        new Thread(task).start();
        return task;
    }

    private static String encoded(String name) {
        StringBuilder labels = new StringBuilder();
        for (String label : (name + ".").split("\\.", -1)) {
            labels.append((char) label.length()).append(label);
        }
        return labels.toString();
    }
}
