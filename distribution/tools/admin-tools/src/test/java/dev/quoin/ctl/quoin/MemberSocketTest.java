package dev.quoin.ctl.quoin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.ctl.CommandException;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MemberSocketTest {
    @TempDir
    Path directory;

    @Test
    void findsTheOnlyMemberBelowADirectory() throws Exception {
        assertThatThrownBy(() -> MemberSocket.find("", directory))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining("--data-dir");
        try (ServerSocketChannel a = member("a.etcd")) {
            assertThat(MemberSocket.find("", directory)).isEqualTo(socket(a));
            try (ServerSocketChannel b = member("b.etcd")) {
                assertThatThrownBy(() -> MemberSocket.find("", directory))
                        .hasMessageContainingAll(
                                "several", socket(a).toString(), socket(b).toString());
            }
        }
    }

    @Test
    void leavesOutTheSocketOfAKilledMember() throws Exception {
        member("a.etcd").close();
        try (ServerSocketChannel b = member("b.etcd")) {
            assertThat(MemberSocket.find("", directory)).isEqualTo(socket(b));
        }
    }

    @Test
    void saysThatAKilledMemberIsNotRunningWhetherItIsNamedOrFound() throws Exception {
        member("a.etcd").close();
        Path killed = directory.resolve("a.etcd");
        String refusal = "the member on " + killed + " is not running (stale quoin.sock)";
        assertThatThrownBy(() -> MemberSocket.find(killed.toString(), directory))
                .hasMessageContaining(refusal);
        assertThatThrownBy(() -> MemberSocket.find("", directory)).hasMessageContaining(refusal);
    }

    /** The system's answer is made up: root, as whom tests may run, enters every directory. */
    @Test
    void sendsWhoeverMayNotEnterTheDirectoryToTheMembersUser() throws Exception {
        Path socket = directory.resolve("a.etcd").resolve(MemberSocket.NAME);
        assertThat(MemberSocket.unreachable(socket, new AccessDeniedException(socket.toString())))
                .hasMessage("cannot open " + socket + ": permission denied\nRun this command as the member's user.");
        assertThat(MemberSocket.unreachable(socket, new NoSuchFileException(socket.toString())))
                .hasMessageContaining("no member is running on " + socket.getParent());
    }

    @Test
    void doesNotFollowALinkInPlaceOfTheSocket() throws Exception {
        Path copy = Files.createDirectory(directory.resolve("copy"));
        try (ServerSocketChannel member = member("a.etcd")) {
            Files.createSymbolicLink(copy.resolve(MemberSocket.NAME), socket(member));
            assertThatThrownBy(() -> MemberSocket.find(copy.toString(), directory))
                    .hasMessageContaining("is not running (stale quoin.sock)");
        }
    }

    /** A socket as a member opens it; it stays behind when it is closed, as after a kill. */
    private ServerSocketChannel member(String name) throws IOException {
        Path socket = Files.createDirectory(directory.resolve(name)).resolve(MemberSocket.NAME);
        return ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket));
    }

    private static Path socket(ServerSocketChannel member) throws IOException {
        return ((UnixDomainSocketAddress) member.getLocalAddress()).getPath();
    }
}
