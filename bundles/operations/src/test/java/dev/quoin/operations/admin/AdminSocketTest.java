package dev.quoin.operations.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.operations.AdminSocketLink;
import dev.quoin.api.operations.MemberState;
import dev.quoin.api.operations.MemberState.Figures;
import dev.quoin.api.operations.Operations;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AdminSocketTest {
    private static final int PATIENCE_SECONDS = 20;
    private static final MemberState STATE =
            new MemberState("m", "3.5", "/", true, "", Figures.NONE, "memory", List.of());

    private final ExecutorService questions = Executors.newCachedThreadPool();

    @TempDir
    private Path directory;

    private AdminSocket socket;

    @BeforeEach
    void open() {
        socket = new AdminSocket(directory, null, operations(), questions);
        socket.open();
    }

    @AfterEach
    void close() {
        socket.close();
        questions.shutdown();
    }

    @Test
    void listensForItsOwnerOnly() throws Exception {
        Path file = directory.resolve(AdminSocketLink.NAME);
        try (SocketChannel connection = SocketChannel.open(UnixDomainSocketAddress.of(file))) {
            assertThat(connection.isConnected()).isTrue();
        }
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    void leavesNoFileAndNoThreadBehind() throws Exception {
        Path own = AdminSocketLink.resolve(directory).orElseThrow().getParent();
        socket.close();
        assertThat(own).doesNotExist();
        assertThat(directory).isEmptyDirectory();
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().startsWith("quoin-socket")) {
                thread.join(TimeUnit.SECONDS.toMillis(PATIENCE_SECONDS));
                assertThat(thread.isAlive()).as(thread.getName()).isFalse();
            }
        }
    }

    @Test
    void putsNoSocketIntoALongDataDirectory(@TempDir Path other) throws Exception {
        Path data = other.resolve("d".repeat(159));
        try (AdminSocket deep = new AdminSocket(data, data.resolve("too-long"), operations(), questions)) {
            deep.open();

            assertThat(data.resolve(AdminSocketLink.NAME)).isSymbolicLink();
            assertThat(data.toFile().list()).containsExactly(AdminSocketLink.NAME);
            assertListens(data);
        }
    }

    @Test
    void aCopyOfTheDirectoryDoesNotLeadToTheOriginal(@TempDir Path copy) throws Exception {
        Files.copy(
                directory.resolve(AdminSocketLink.NAME), copy.resolve(AdminSocketLink.NAME), LinkOption.NOFOLLOW_LINKS);
        assertThat(AdminSocketLink.resolve(copy)).isEmpty();

        try (AdminSocket second = new AdminSocket(copy, null, operations(), questions)) {
            second.open();
            assertThat(AdminSocketLink.resolve(copy)).isNotEqualTo(AdminSocketLink.resolve(directory));
            assertListens(copy);
        }
        assertListens(directory);
    }

    @Test
    void aSecondMemberOnTheDirectoryLeavesTheSocketAlone() throws Exception {
        try (AdminSocket second = new AdminSocket(directory, null, operations(), questions)) {
            second.open();
        }
        assertListens(directory);
    }

    private static void assertListens(Path data) throws IOException {
        Path file = AdminSocketLink.resolve(data).orElseThrow();
        try (SocketChannel connection = SocketChannel.open(UnixDomainSocketAddress.of(file))) {
            assertThat(connection.isConnected()).isTrue();
        }
    }

    private Operations operations() {
        return (Operations) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Operations.class}, (proxy, method, arguments) -> {
                    return method.getName().equals("latest") ? Optional.empty() : STATE;
                });
    }
}
