package dev.quoin.endpoint.http;

import dev.quoin.api.endpoint.HttpUpload;
import dev.quoin.api.memory.Charge;
import dev.quoin.calls.Refusals;
import dev.quoin.common.errors.SafeCaller;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Hands the parts of one body to their receiver, no faster than it takes them. Confined to the connection's event loop. */
final class UploadFlow {
    private static final Logger LOG = LoggerFactory.getLogger(UploadFlow.class);

    private static final int PART_BYTES = 32;

    /** This many bytes, enough for a lease keep-alive, are held even if the budget is full. */
    private static final int COVERED_BYTES = 1 << 10;

    private final Transport transport;
    private final HttpUpload receiver;
    private final Charge reserved;
    private final Runnable resumed;
    private final Consumer<String> refused;
    /** What arrived during a pause: the rest of one read, or of one HTTP/2 window. */
    private final Queue<byte[]> held = new ArrayDeque<>();

    private boolean paused;
    private boolean complete;
    private boolean over;

    /**
     * @param reserved the charge for held parts; of kind WAITING, since the receiver may have paused for memory itself
     * @param resumed runs when a pause has ended
     * @param refused gets the reason if a part does not fit the budget, after the receiver has been aborted
     */
    UploadFlow(Transport transport, HttpUpload receiver, Charge reserved, Runnable resumed, Consumer<String> refused) {
        this.transport = transport;
        this.receiver = receiver;
        this.reserved = reserved;
        this.resumed = resumed;
        this.refused = refused;
    }

    /** Whether nothing more should be read. */
    boolean paused() {
        return paused && !over;
    }

    void part(byte[] bytes, boolean last) {
        if (over) {
            return;
        }
        complete = last;
        if (bytes.length > 0) {
            held.add(bytes);
            long more = (long) bytes.length + PART_BYTES;
            if (!paused || reserved.bytes() + more <= COVERED_BYTES) {
                reserved.add(more);
            } else if (!reserved.tryAdd(more)) {
                String reason = Refusals.reason(reserved, 0);
                abort(new IOException(reason));
                refused.accept(reason);
                return;
            }
        }
        deliver();
    }

    /** Aborts the upload, unless it has ended. */
    void abort(Throwable cause) {
        if (!over) {
            over = true;
            held.clear();
            reserved.close();
            HttpExchange.runGuarded(() -> receiver.aborted(cause));
        }
    }

    private void deliver() {
        SafeCaller.run(
                () -> {
                    while (!paused && !held.isEmpty()) {
                        byte[] next = held.remove();
                        reserved.add(-next.length - PART_BYTES);
                        paused = !receiver.part(next, this::resume);
                    }
                    if (complete && held.isEmpty() && !over) {
                        over = true;
                        receiver.end();
                    }
                },
                e -> {
                    LOG.error("the receiver of an upload failed", e);
                    abort(new IOException("the receiver of an upload failed", e));
                    transport.abort();
                });
    }

    /** Always resumes in a later task, since the receiver may call this before its {@code part} has returned. */
    private void resume() {
        try {
            transport.channel().eventLoop().execute(() -> {
                if (paused()) {
                    paused = false;
                    deliver();
                    resumed.run();
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("the listener has closed", e);
        }
    }
}
