package dev.quoin.operations.admin;

import dev.quoin.api.operations.AdminSocketLink;
import dev.quoin.api.operations.Operations;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Unix socket of {@code bin/quoin}, in a private directory, and its {@link AdminSocketLink link} in the data directory.
 * Whoever can open it has full control. A member whose socket cannot be opened still serves.
 */
public final class AdminSocket implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AdminSocket.class);
    private static final int CALLS_END_MILLIS_MAX = 200;
    private static final int CLOSE_SECONDS_MAX = 2;

    /** The JDK's limit of 106 on Linux, less room for the prefix /proc/PID/root. */
    private static final int PATH_BYTES_MAX = 88;

    private static final FileAttribute<?> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private final Path directory;
    private final Path link;
    private final @Nullable Path preferred;
    private final Operations operations;
    private final Executor questions;
    private @Nullable Path socket;
    private @Nullable EventLoopGroup loop;
    private @Nullable Server server;
    private boolean closed;

    /**
     * @param directory the data directory
     * @param preferred a directory of this object's own for the socket; if it is null or its path is too long, a temporary one
     * @param questions runs calls, which may block
     */
    public AdminSocket(Path directory, @Nullable Path preferred, Operations operations, Executor questions) {
        this.directory = directory;
        this.link = directory.resolve(AdminSocketLink.NAME);
        this.preferred = preferred;
        this.operations = operations;
        this.questions = questions;
    }

    /** Opens the socket, or says in the log why not. */
    public synchronized void open() {
        if (closed) {
            return;
        }
        try {
            if (!Files.isDirectory(directory)) {
                Files.createDirectories(directory, OWNER_ONLY);
            }
            if (AdminSocketLink.resolve(directory).filter(AdminSocket::answers).isPresent()) {
                LOG.warn("{} is in use by another process; not opening the admin socket", link);
                return;
            }
            Files.deleteIfExists(link);
            Path path = place(AdminSocketLink.socketName(directory));
            socket = path;
            listen(path);
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
            Files.createSymbolicLink(link, path);
        } catch (IOException | UnsupportedOperationException e) {
            LOG.atWarn()
                    .addKeyValue("error", reason(e))
                    .log("cannot open the admin socket " + link + "; bin/quoin cannot reach this member");
            stop();
        }
    }

    /** A free path in a directory that only this user can enter. */
    private Path place(String name) throws IOException {
        Path own = preferred == null ? null : preferred.toAbsolutePath();
        if (own == null || own.resolve(name).toString().getBytes(StandardCharsets.UTF_8).length > PATH_BYTES_MAX) {
            return Files.createTempDirectory(Path.of("/tmp"), "quoin-", OWNER_ONLY)
                    .resolve(name);
        }
        Files.createDirectories(own, OWNER_ONLY);
        try (DirectoryStream<Path> stale = Files.newDirectoryStream(own)) {
            for (Path file : stale) {
                Files.delete(file);
            }
        }
        return own.resolve(name);
    }

    private static String reason(Exception failure) {
        Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
        return cause instanceof AccessDeniedException ? "permission denied" : cause.toString();
    }

    private static boolean answers(Path path) {
        if (!Files.exists(path)) {
            return false;
        }
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            return channel.connect(UnixDomainSocketAddress.of(path));
        } catch (IOException e) {
            // Left behind by a process that has ended.
            return false;
        }
    }

    private void listen(Path path) throws IOException {
        EventLoopGroup made = new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory("quoin-socket", true), NioIoHandler.newFactory());
        loop = made;
        Server built = NettyServerBuilder.forAddress(UnixDomainSocketAddress.of(path))
                .channelType(NioServerDomainSocketChannel.class)
                .bossEventLoopGroup(made)
                .workerEventLoopGroup(made)
                .executor(questions)
                // Set by default, and not known to such sockets: a warning for every connection.
                .withChildOption(ChannelOption.SO_KEEPALIVE, null)
                .addService(new AdminService(operations))
                .build();
        server = built;
        built.start();
    }

    @Override
    public synchronized void close() {
        closed = true;
        stop();
    }

    private void stop() {
        Server ending = server;
        server = null;
        if (ending != null) {
            ending.shutdown();
            try {
                if (!ending.awaitTermination(CALLS_END_MILLIS_MAX, TimeUnit.MILLISECONDS)) {
                    ending.shutdownNow();
                    ending.awaitTermination(CALLS_END_MILLIS_MAX, TimeUnit.MILLISECONDS);
                }
            } catch (InterruptedException e) {
                ending.shutdownNow();
                Thread.currentThread().interrupt();
            }
        }
        EventLoopGroup threads = loop;
        loop = null;
        if (threads != null) {
            threads.shutdownGracefully(0, 1, TimeUnit.SECONDS)
                    .awaitUninterruptibly(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
        }
        Path path = socket;
        socket = null;
        if (path != null) {
            delete(path);
        }
    }

    private void delete(Path path) {
        try {
            Files.deleteIfExists(path);
            Files.deleteIfExists(Objects.requireNonNull(path.getParent()));
            if (Files.isSymbolicLink(link) && Files.readSymbolicLink(link).equals(path)) {
                Files.delete(link);
            }
        } catch (IOException e) {
            LOG.debug("cannot delete {}", path, e);
        }
    }
}
