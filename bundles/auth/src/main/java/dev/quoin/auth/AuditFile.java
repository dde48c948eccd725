package dev.quoin.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import dev.quoin.api.auth.AuditLog;
import dev.quoin.api.env.Clock;
import dev.quoin.api.shares.MemoryShare;
import dev.quoin.os.FailureText;
import dev.quoin.os.FileModes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends audit records to a file, one JSON object a line, on a thread of its own. The file is reopened for each batch, so
 * it can be rotated by renaming. Requests never wait for it: records that do not fit the queue, or cannot be written, are
 * counted in a later line. A line that a failed write or a crash has left incomplete is ended before the next record.
 *
 * <p>The file is not synced. The record of a login through an authenticator has the etcd user, and
 * {@code authenticator:CLASS} as its target. A JWT or a token of the cluster that was typed as the user name is
 * recorded as {@code (a token)}.
 */
class AuditFile implements AuditLog, AutoCloseable {
    static final int QUEUED_MAX = 20_000;
    static final LongSupplier QUEUED_BYTES_MAX = MemoryShare.AUDIT_RECORDS.limit();
    static final int FIELD_CHARS_MAX = 1_024;

    private static final Logger LOG = LoggerFactory.getLogger(AuditFile.class);
    private static final long POLL_MILLIS = 100;
    private static final long CLOSE_MILLIS = 2_000;

    private record Event(long millis, String user, String subject, String action, String target, String error) {
        /** About what the record takes on the heap. */
        long bytes() {
            return 128L + user.length() + subject.length() + action.length() + target.length() + error.length();
        }
    }

    private final Path file;
    private final Clock clock;
    private final BlockingQueue<Event> queue = new ArrayBlockingQueue<>(QUEUED_MAX);
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicLong lost = new AtomicLong();
    private final Thread writer = new Thread(this::run, "quoin-audit");
    private volatile boolean closed;
    private boolean failing;
    private boolean stoppedInsideLine;

    /** Does not start the thread; {@link #open} does. */
    AuditFile(Path file, Clock clock) {
        this.file = file;
        this.clock = clock;
    }

    static AuditFile open(Path file, Clock clock) throws IOException {
        AuditFile log = new AuditFile(file, clock);
        try {
            log.append(ByteBuffer.allocate(0));
        } catch (IOException e) {
            throw new IOException("--auth-audit-log: cannot write " + file + ": " + FailureText.of(e, file), e);
        }
        log.writer.setDaemon(true);
        log.writer.start();
        return log;
    }

    @Override
    public void add(String user, String action, String target, String error) {
        add(user, "", action, target, error);
    }

    @Override
    public void add(String user, String subject, String action, String target, String error) {
        Event event = new Event(clock.wallMillis(), cut(user), cut(subject), cut(action), cut(target), cut(error));
        if (queuedBytes.addAndGet(event.bytes()) > QUEUED_BYTES_MAX.getAsLong() || !queue.offer(event)) {
            queuedBytes.addAndGet(-event.bytes());
            lost.incrementAndGet();
        }
    }

    private static String cut(String text) {
        return text.length() <= FIELD_CHARS_MAX ? text : text.substring(0, FIELD_CHARS_MAX) + "...";
    }

    private void run() {
        try {
            while (!closed || !queue.isEmpty()) {
                writeNextBatch();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits briefly for a record, and writes all that are queued. */
    void writeNextBatch() throws InterruptedException {
        Event first = queue.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
        if (first != null) {
            List<Event> batch = new ArrayList<>(List.of(first));
            queue.drainTo(batch);
            write(batch);
            queuedBytes.addAndGet(-batch.stream().mapToLong(Event::bytes).sum());
        }
    }

    private void write(List<Event> batch) {
        long missing = lost.getAndSet(0);
        ByteBuffer bytes = ByteBuffer.allocate(0);
        try {
            StringBuilder lines = new StringBuilder();
            batch.forEach(event -> lines.append(json(event)).append('\n'));
            if (missing > 0) {
                lines.append(json(
                                new Event(clock.wallMillis(), "", "", "AuditLog", "", missing + " records were lost")))
                        .append('\n');
            }
            bytes = UTF_8.encode(lines.toString());
            append(bytes);
            failing = false;
        } catch (IOException | RuntimeException e) {
            // If only closing the file failed, it is unknown what was stored.
            int written = bytes.hasRemaining() ? completeRecords(bytes) : 0;
            lost.addAndGet(written > batch.size() ? 0 : missing + batch.size() - written);
            if (!failing) {
                failing = true;
                LOG.atError().addKeyValue("path", file).setCause(e).log("failed to write the audit log");
            }
        }
    }

    /** Counts the records before the buffer's position, including one that lacks only its newline. */
    private static int completeRecords(ByteBuffer bytes) {
        return (int) IntStream.rangeClosed(0, bytes.position())
                .filter(i -> bytes.get(i) == '\n')
                .count();
    }

    private static JsonObject json(Event event) {
        JsonObject json = new JsonObject();
        json.addProperty("ts", Instant.ofEpochMilli(event.millis()).toString());
        json.addProperty("user", event.user());
        if (!event.subject().isEmpty()) {
            json.addProperty("subject", event.subject());
        }
        json.addProperty("action", event.action());
        json.addProperty("target", event.target());
        json.addProperty("result", event.error().isEmpty() ? "ok" : event.error());
        return json;
    }

    private void append(ByteBuffer bytes) throws IOException {
        try (SeekableByteChannel out = Files.newByteChannel(
                file, Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND), FileModes.ownerOnlyFile(file))) {
            if (bytes.hasRemaining() && endsInsideLine()) {
                writeFully(out, UTF_8.encode("\n"));
            }
            writeFully(out, bytes);
        }
    }

    private void writeFully(SeekableByteChannel out, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            if (writeSome(out, bytes) > 0) {
                stoppedInsideLine = bytes.get(bytes.position() - 1) != '\n';
            }
        }
    }

    /** Tests override this to fill the disk. */
    int writeSome(SeekableByteChannel out, ByteBuffer bytes) throws IOException {
        return out.write(bytes);
    }

    /** Reads the last byte, because the file may have been rotated, or written by an earlier process. */
    private boolean endsInsideLine() {
        if (!Files.isRegularFile(file)) {
            return stoppedInsideLine;
        }
        try (SeekableByteChannel in = Files.newByteChannel(file)) {
            ByteBuffer last = ByteBuffer.allocate(1);
            return in.position(Math.max(0, in.size() - 1)).read(last) == 1 && last.get(0) != '\n';
        } catch (IOException e) {
            // The member may be allowed to write the file but not to read it.
            return stoppedInsideLine;
        }
    }

    /** Writes what is queued, for a bounded time. */
    @Override
    public void close() {
        closed = true;
        try {
            writer.join(CLOSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
