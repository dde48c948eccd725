package dev.quoin.endpoint.http;

import dev.quoin.api.endpoint.HttpUpload;
import dev.quoin.api.memory.Charge;
import dev.quoin.calls.Refusals;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Hands the parts of one body to their receiver, no faster than it takes them. Confined to the connection's event loop. */
final class UploadFlow {
    private static final Logger LOG = LoggerFactory.getLogger(UploadFlow.class);

    private static final int PART_BYTES = 32;

    private final Transport transport;
    private final HttpUpload receiver;
    private final Charge reserved;
    private final Runnable resumed;
    /** What arrived during a pause: the rest of one read, or of one HTTP/2 window. */
    private final Queue<byte[]> held = new ArrayDeque<>();

    private boolean paused;
    private boolean complete;
    private boolean over;

    /** {@code resumed} is run when a pause has ended. */
    UploadFlow(Transport transport, HttpUpload receiver, Charge reserved, Runnable resumed) {
        this.transport = transport;
        this.receiver = receiver;
        this.reserved = reserved;
        this.resumed = resumed;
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
            if (!paused) {
                reserved.add(bytes.length + PART_BYTES);
            } else if (!reserved.tryExtend(bytes.length + PART_BYTES)) {
                fail(new IOException(Refusals.reason(reserved, 0)));
                return;
            }
        }
        deliver();
    }

    /** No more will come. */
    void abort(Throwable cause) {
        if (!over) {
            over = true;
            held.clear();
            reserved.close();
            HttpExchange.runGuarded(() -> receiver.aborted(cause));
        }
    }

    private void deliver() {
        try {
            while (!paused && !held.isEmpty()) {
                byte[] next = held.remove();
                reserved.add(-next.length - PART_BYTES);
                paused = !receiver.part(next, this::resume);
            }
            if (complete && held.isEmpty() && !over) {
                over = true;
                receiver.end();
            }
        } catch (RuntimeException | Error e) {
            LOG.error("the receiver of an upload failed", e);
            fail(new IOException("the receiver of an upload failed", e));
        }
    }

    private void fail(IOException cause) {
        abort(cause);
        transport.abort();
    }

    /** Never at once, although this may be the event loop: the receiver may not have returned yet. */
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
