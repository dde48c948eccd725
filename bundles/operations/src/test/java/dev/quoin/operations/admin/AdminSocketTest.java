package dev.quoin.operations.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quoin.api.operations.AdminSocketAddress;
import dev.quoin.api.operations.MemberState;
import dev.quoin.api.operations.MemberState.Figures;
import dev.quoin.api.operations.Operations;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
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
        socket = new AdminSocket(directory, operations(), questions);
        socket.open();
    }

    @AfterEach
    void close() {
        socket.close();
        questions.shutdown();
    }

    @Test
    void listensForItsOwnerOnly() throws Exception {
        Path file = directory.resolve(AdminSocketAddress.NAME);
        try (SocketChannel connection = SocketChannel.open(UnixDomainSocketAddress.of(file))) {
            assertThat(connection.isConnected()).isTrue();
        }
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file, LinkOption.NOFOLLOW_LINKS)))
                .isEqualTo("rw-------");
    }

    @Test
    void leavesNoFileAndNoThreadBehind() throws Exception {
        socket.close();
        assertThat(directory).isEmptyDirectory();
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().startsWith("quoin-socket")) {
                thread.join(TimeUnit.SECONDS.toMillis(PATIENCE_SECONDS));
                assertThat(thread.isAlive()).as(thread.getName()).isFalse();
            }
        }
    }

    @Test
    void isASocketInALongDataDirectoryToo(@TempDir Path other) throws Exception {
        Path data = other.resolve("d".repeat(159));
        try (AdminSocket deep = new AdminSocket(data, operations(), questions)) {
            deep.open();
            try (AdminSocket second = new AdminSocket(data, operations(), questions)) {
                second.open();
            }
            assertThat(Files.isSymbolicLink(data.resolve(AdminSocketAddress.NAME)))
                    .isFalse();
            assertThat(data.toFile().list()).containsExactly(AdminSocketAddress.NAME);
            assertListens(data);
        }
        assertThat(data).isEmptyDirectory();
    }

    @Test
    void replacesALinkWithoutFollowingIt(@TempDir Path data, @TempDir Path temporary) throws Exception {
        Path target = temporary.resolve("other.sock");
        Files.createSymbolicLink(data.resolve(AdminSocketAddress.NAME), target);
        try (ServerSocketChannel stranger = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
                AdminSocket next = new AdminSocket(data, operations(), questions)) {
            stranger.bind(UnixDomainSocketAddress.of(target));
            next.open();
            assertThat(Files.isSymbolicLink(data.resolve(AdminSocketAddress.NAME)))
                    .isFalse();
            assertListens(data);
        }
        assertThat(target).exists();
    }

    @Test
    void replacesWhatAKilledMemberLeft(@TempDir Path data) throws Exception {
        try (ServerSocketChannel killed = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            killed.bind(UnixDomainSocketAddress.of(data.resolve(AdminSocketAddress.NAME)));
        }
        Files.setLastModifiedTime(Files.createDirectory(data.resolve(".quoin-sock-1")), FileTime.fromMillis(0));
        try (AdminSocket next = new AdminSocket(data, operations(), questions)) {
            next.open();
            assertListens(data);
        }
        assertThat(data).isEmptyDirectory();
    }

    @Test
    void comesBackAfterItWasDeleted() throws Exception {
        Files.delete(directory.resolve(AdminSocketAddress.NAME));
        await().until(() -> Files.exists(directory.resolve(AdminSocketAddress.NAME)));
        assertListens(directory);
    }

    @Test
    void aSecondMemberOnTheDirectoryLeavesTheSocketAlone() throws Exception {
        try (AdminSocket second = new AdminSocket(directory, operations(), questions)) {
            second.open();
        }
        assertListens(directory);
    }

    @Test
    void triesAgainUntilTheSocketCanBeOpened(@TempDir Path data) throws Exception {
        Queue<Runnable> scheduled = new ArrayDeque<>();
        List<Long> delays = new ArrayList<>();
        ScheduledThreadPoolExecutor checks = new ScheduledThreadPoolExecutor(1) {
            @Override
            public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
                scheduled.add(task);
                delays.add(unit.toSeconds(delay));
                return super.schedule(() -> {}, delay, unit);
            }
        };
        Path obstacle = Files.createDirectory(data.resolve(AdminSocketAddress.NAME));
        try (AdminSocket blocked = new AdminSocket(data, operations(), questions, checks)) {
            blocked.open();
            scheduled.remove().run();
            Files.delete(obstacle);
            scheduled.remove().run();
            assertListens(data);
        }
        assertThat(delays).containsExactly(30L, 30L, 2L);
        assertThat(data).isEmptyDirectory();
    }

    private static void assertListens(Path data) throws IOException {
        Path file = AdminSocketAddress.resolve(data);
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
