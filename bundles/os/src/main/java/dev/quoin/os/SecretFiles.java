package dev.quoin.os;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Reads the files of keys and certificates, which their users read again and again to follow changes. A secret manager may deliver one
 * through a pipe, which yields its content once, and blocks whoever opens it again. So that content is kept. Thread-safe.
 */
public final class SecretFiles {
    private static final int PIPES_MAX = 64;

    /** It leaves time for a person to unlock a password manager. */
    private static final Duration WRITER_WAIT_MAX = Duration.ofSeconds(60);

    private static final Map<Pipe, Reading> PIPES = new HashMap<>();

    private record Pipe(Path path, Object identity) {}

    private record Reading(FutureTask<byte[]> content, long begunNanos) {}

    private SecretFiles() {}

    /** Returns up to {@code bytesMax} bytes from the start of a file. It fails if a pipe is not written and closed in time. */
    public static byte[] read(Path file, int bytesMax) throws IOException {
        return read(file, bytesMax, WRITER_WAIT_MAX);
    }

    static byte[] read(Path file, int bytesMax, Duration wait) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        if (!attributes.isOther()) {
            return head(file, bytesMax);
        }
        Pipe pipe = new Pipe(file.toAbsolutePath(), FileIdentity.of(attributes));
        Reading reading = reading(pipe, bytesMax);
        try {
            // All callers share one deadline, so that only the first ones wait for a pipe without a writer.
            long left = wait.toNanos() - (System.nanoTime() - reading.begunNanos());
            return reading.content().get(left, TimeUnit.NANOSECONDS).clone();
        } catch (TimeoutException e) {
            throw new IOException(
                    "it is a pipe, and no program has written and closed it within " + wait.toSeconds() + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for a pipe");
        } catch (ExecutionException e) {
            synchronized (PIPES) {
                PIPES.remove(pipe, reading);
            }
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        }
    }

    /** The opening of a pipe can neither time out nor be interrupted, so it has a thread of its own. */
    private static Reading reading(Pipe pipe, int bytesMax) throws IOException {
        synchronized (PIPES) {
            Reading reading = PIPES.get(pipe);
            if (reading == null) {
                if (PIPES.size() == PIPES_MAX) {
                    throw new IOException("more than " + PIPES_MAX + " pipes were read; use a regular file");
                }
                reading = new Reading(new FutureTask<>(() -> head(pipe.path(), bytesMax)), System.nanoTime());
                Thread reader = new Thread(reading.content(), "quoin-secret-pipe");
                reader.setDaemon(true);
                reader.start();
                PIPES.put(pipe, reading);
            }
            return reading;
        }
    }

    private static byte[] head(Path file, int bytesMax) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(bytesMax);
        }
    }
}
