package dev.quoin.api.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SocketPathTest {
    @Test
    void bothKindsOfShortPathLeadIntoALongDirectory(@TempDir Path parent) throws IOException {
        Path directory = Files.createDirectory(parent.resolve("d".repeat(200)));
        Path temporary;
        try (SocketPath bound = SocketPath.open(directory, "s");
                SocketPath linked = SocketPath.byLink(directory, "s");
                ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            server.bind(UnixDomainSocketAddress.of(bound.path()));
            try (SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(linked.path()))) {
                assertThat(client.isConnected()).isTrue();
            }
            temporary = linked.path().resolve("../..").normalize();
        }
        assertThat(directory.resolve("s")).exists();
        assertThat(temporary).doesNotExist();
    }
}
