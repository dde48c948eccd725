package dev.quoin.peer.snapshot;

import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.endpoint.HttpUpload;
import dev.quoin.api.env.Clock;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.peer.LocalPeer;
import dev.quoin.api.peer.PeerReceiver;
import dev.quoin.api.peer.SnapshotSink;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.peer.http.ErrorResponses;
import dev.quoin.peer.stream.PeerMeters;
import dev.quoin.peer.stream.TransferMeters;
import dev.quoin.rpc.wire.MalformedMessageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Receives one {@code POST /raft/snapshot}. Called on one event loop; a worker reads the body.
 *
 * <p>An incomplete snapshot leaves no file.
 */
public final class SnapshotReceiver implements HttpUpload {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotReceiver.class);
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The dependencies that all incoming transfers share, and the set of those in progress. */
    public static final class IncomingTransfers implements AutoCloseable {
        private final Executor workers;
        private final Clock clock;
        private final SaveMeters saves;
        private final Meters meters;
        private final LongFunction<@Nullable PeerMeters> known;
        private final Set<BodyStream> underWay = ConcurrentHashMap.newKeySet();
        private volatile boolean closed;

        /**
         * @param workers may reject a task
         * @param known the meters of a sender by its id, or null if it is not a member
         */
        public IncomingTransfers(
                Executor workers, Clock clock, Meters meters, LongFunction<@Nullable PeerMeters> known) {
            this.workers = workers;
            this.clock = clock;
            this.saves = new SaveMeters(meters);
            this.meters = meters;
            this.known = known;
        }

        /** Counts a request that was refused before its sender's id was read. */
        public void refused() {
            TransferMeters.fromUnknown(meters).refused();
        }

        /** Aborts the transfers in progress. */
        @Override
        public void close() {
            closed = true;
            underWay.forEach(body -> body.abort("stopped"));
        }
    }

    private final LocalPeer local;
    private final PeerReceiver receiver;
    private final IncomingTransfers transfers;
    private final String mediaType;
    private final HttpResponder responder;
    private final Map<String, String> headers;
    private final long begun;
    private final Envelope envelope;
    private final BodyStream body = new BodyStream();
    private boolean started;

    /** @param mediaType the content type of the database that follows the message */
    public SnapshotReceiver(
            LocalPeer local,
            PeerReceiver receiver,
            IncomingTransfers transfers,
            String mediaType,
            HttpResponder responder) {
        this.local = local;
        this.mediaType = mediaType;
        this.receiver = receiver;
        this.transfers = transfers;
        this.envelope = new Envelope(receiver::keepSnapshotData);
        this.responder = responder;
        this.headers = ErrorResponses.headers(local);
        this.begun = transfers.clock.nanos();
    }

    @Override
    public boolean part(byte[] bytes, Runnable resume) {
        start();
        return body.add(bytes, resume);
    }

    @Override
    public void end() {
        start();
        body.end();
    }

    @Override
    public void aborted(Throwable cause) {
        body.abort("unexpected EOF");
    }

    private void start() {
        if (started) {
            return;
        }
        started = true;
        transfers.underWay.add(body);
        if (transfers.closed) {
            body.abort("stopped");
        }
        try {
            transfers.workers.execute(this::receive);
        } catch (RejectedExecutionException e) {
            body.abort("too many at a time");
            receive();
        }
    }

    /** Runs on the worker. */
    private void receive() {
        boolean handedOver = false;
        try (body) {
            handedOver = receive(envelope.read(body));
        } catch (MalformedMessageException e) {
            decodeFailed(String.valueOf(e.getMessage()));
        } catch (IOException | RuntimeException e) {
            transfers.refused();
            saveFailed(LOG.atWarn(), e);
        } finally {
            transfers.underWay.remove(body);
            if (!handedOver) {
                envelope.data().discard();
            }
        }
    }

    private void decodeFailed(String reason) {
        String text = "failed to decode raft message (" + reason + ")";
        transfers.refused();
        LOG.atWarn()
                .addKeyValue("local-member-id", Long.toHexString(local.memberId()))
                .addKeyValue("error", reason)
                .log("failed to decode Raft message");
        ErrorResponses.respond(responder, 400, headers, text);
    }

    /** Saves the database that follows a message. Returns whether both were passed to the member. */
    private boolean receive(Message message) {
        PeerMeters meters = transfers.known.apply(message.from());
        TransferMeters counted = meters == null ? TransferMeters.fromUnknown(transfers.meters) : meters.receives();
        Snapshot snapshot = message.snapshot();
        counted.begin();
        if (message.type() != MessageType.SNAP || snapshot == null) {
            counted.end(false, 0);
            ErrorResponses.respond(responder, 400, headers, "wrong raft message type");
            return false;
        }
        log(message, snapshot).log("receiving database snapshot");
        SnapshotSink sink = receiver.snapshotSink(message, mediaType);
        long writing = System.nanoTime();
        long bytes;
        Path path;
        try {
            bytes = write(sink, message, snapshot);
            long syncing = System.nanoTime();
            path = sink.finish();
            transfers.saves.synced(System.nanoTime() - syncing);
            transfers.saves.saved(System.nanoTime() - writing);
        } catch (IOException | RuntimeException e) {
            sink.discard();
            counted.end(false, 0);
            saveFailed(describe(LOG.atWarn(), message, snapshot), e);
            return false;
        }
        if (meters != null) {
            meters.received(bytes);
        }
        log(message, snapshot)
                .addKeyValue("incoming-snapshot-size-bytes", bytes)
                .log("received and saved database snapshot");
        if (receiver.removed(message.from())) {
            counted.end(false, 0);
            unprocessed("cannot process message from removed member");
            return false;
        }
        deliver(message, path, counted);
        return true;
    }

    private long write(SnapshotSink sink, Message message, Snapshot snapshot) throws IOException {
        long reported = System.nanoTime();
        long bytes = 0;
        for (ByteBuffer part = body.take(); part != null; part = body.take()) {
            bytes += part.remaining();
            sink.write(part);
            if (System.nanoTime() - reported > REPORT_NANOS) {
                reported = System.nanoTime();
                log(message, snapshot)
                        .addKeyValue("bytes-received", bytes)
                        .log("receiving database snapshot, under way");
            }
        }
        return bytes;
    }

    private void saveFailed(LoggingEventBuilder line, Exception why) {
        line.addKeyValue("error", why.getMessage()).log("failed to save incoming database snapshot");
        ErrorResponses.respond(responder, 500, headers, "failed to save KV snapshot (" + why.getMessage() + ")");
    }

    private void deliver(Message message, Path path, TransferMeters counted) {
        receiver.snapshotReceived(message, envelope.data(), path, failure -> {
            counted.end(failure == null, transfers.clock.nanos() - begun);
            if (failure == null) {
                responder.respond(204, headers, new byte[0]);
                return;
            }
            unprocessed(failure.getMessage());
        });
    }

    private void unprocessed(@Nullable String reason) {
        LOG.atWarn()
                .addKeyValue("local-member-id", Long.toHexString(local.memberId()))
                .addKeyValue("error", reason)
                .log("failed to process Raft message");
        ErrorResponses.respond(responder, 500, headers, "failed to process raft message (" + reason + ")");
    }

    private LoggingEventBuilder log(Message message, Snapshot snapshot) {
        return describe(LOG.atInfo(), message, snapshot);
    }

    private LoggingEventBuilder describe(LoggingEventBuilder line, Message message, Snapshot snapshot) {
        return line.addKeyValue("local-member-id", Long.toHexString(local.memberId()))
                .addKeyValue("remote-snapshot-sender-id", Long.toHexString(message.from()))
                .addKeyValue("incoming-snapshot-index", snapshot.index())
                .addKeyValue("incoming-snapshot-message-size-bytes", envelope.size());
    }
}
