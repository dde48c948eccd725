package dev.quoin.operations.admin;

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
import java.net.UnixDomainSocketAddress;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Unix socket of {@code bin/quoin}, in the data directory. Any process that can open it has full control. A member
 * whose socket cannot be opened still serves. The socket is opened again if its file is deleted, or once another
 * process has given it up.
 *
 * <p>The socket needs no temporary directory, and the data directory's path may have any length. {@code bin/quoin}
 * reaches it from any Linux container that mounts the directory and runs as the member's user. A deleted file is back
 * within two seconds.
 */
public final class AdminSocket implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AdminSocket.class);
    private static final int CALLS_END_MILLIS_MAX = 200;
    private static final int CLOSE_SECONDS_MAX = 2;
    private static final int CHECK_SECONDS = 2;
    private static final int RETRY_SECONDS = 30;

    private final Path directory;
    private final SocketFile file;
    private final Operations operations;
    private final Executor questions;
    private final ScheduledExecutorService checks;
    private @Nullable EventLoopGroup loop;
    private @Nullable Server server;
    private boolean warned;
    private boolean closed;

    /**
     * @param directory the data directory
     * @param questions runs calls, which may block
     */
    public AdminSocket(Path directory, Operations operations, Executor questions) {
        this(
                directory,
                operations,
                questions,
                Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("quoin-socket-check", true)));
    }

    /** Takes over {@code checks}, which runs the periodic check. */
    AdminSocket(Path directory, Operations operations, Executor questions, ScheduledExecutorService checks) {
        this.checks = checks;
        this.directory = directory;
        this.file = new SocketFile(directory);
        this.operations = operations;
        this.questions = questions;
    }

    /** Opens the socket, or logs why it cannot, and starts the periodic check. */
    public synchronized void open() {
        if (!closed) {
            checkIn(tryToOpen());
        }
    }

    private synchronized void check() {
        if (!closed) {
            // A data directory that was removed is not created again.
            checkIn(file.isOurs() || !Files.isDirectory(directory) ? CHECK_SECONDS : tryToOpen());
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // tryToOpen logs its failures
    private void checkIn(int seconds) {
        checks.schedule(this::check, seconds, TimeUnit.SECONDS);
    }

    /** Returns the seconds until the next check. */
    private int tryToOpen() {
        try {
            if (file.isInUse()) {
                warnOnce("another process listens on it");
                return CHECK_SECONDS;
            }
            if (server != null) {
                LOG.warn("the admin socket {} was deleted or replaced; opening it again", file.path());
                stop();
            }
            file.create(this::listen);
            warned = false;
            return CHECK_SECONDS;
        } catch (IOException | RuntimeException e) {
            warnOnce(reason(e));
            stop();
            return RETRY_SECONDS;
        }
    }

    private void warnOnce(String reason) {
        if (!warned) {
            LOG.atWarn()
                    .addKeyValue("error", reason)
                    .log("cannot open the admin socket " + file.path()
                            + "; the command-line tool quoin cannot reach this member");
        }
        warned = true;
    }

    private static String reason(Exception failure) {
        Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
        return cause instanceof AccessDeniedException ? "permission denied" : cause.toString();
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
                // grpc-java sets this by default. Unix sockets lack it, so Netty would warn for every connection.
                .withChildOption(ChannelOption.SO_KEEPALIVE, null)
                .addService(new AdminService(operations))
                .build();
        server = built;
        built.start();
    }

    @Override
    public synchronized void close() {
        closed = true;
        checks.shutdownNow();
        stop();
    }

    private void stop() {
        file.delete();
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
    }
}
