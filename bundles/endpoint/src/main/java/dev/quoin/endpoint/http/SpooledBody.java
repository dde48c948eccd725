package dev.quoin.endpoint.http;

import dev.quoin.endpoint.connection.Spool;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Reads the body of a request that waits for memory into the {@link Spool}, once that is needed. Confined to the event loop. */
final class SpooledBody {
    private final IncomingRequest request;
    private final Spool spool;
    private Spool.@Nullable Extent extent;
    private @Nullable Future<?> poll;
    private boolean complete;

    SpooledBody(IncomingRequest request, Spool spool) {
        this.request = request;
        this.spool = spool;
    }

    /** Whether the next parts of the body belong here. */
    boolean isOpen() {
        return extent != null;
    }

    /** Checks whether to spool, for as long as the request is held back. */
    void watch() {
        if (poll == null && extent == null && request.heldBackBytes() > 0) {
            checkAfter(0);
        }
    }

    private void checkAfter(int millis) {
        if (!request.loop().isShuttingDown()) {
            poll = request.loop().schedule(this::check, millis, TimeUnit.MILLISECONDS);
        }
    }

    private void check() {
        poll = null;
        long bytes = request.heldBackBytes();
        if (bytes > 0) {
            extent = spool.isNeeded() ? spool.reserve(bytes) : null;
            if (extent == null) {
                checkAfter(Spool.POLL_MILLIS);
            } else {
                request.resumed();
            }
        }
    }

    void add(byte[] bytes, boolean last) {
        complete = last;
        try {
            if (extent != null && extent.write(Unpooled.wrappedBuffer(bytes)) < bytes.length) {
                close();
                request.tooLarge();
            }
        } catch (IOException e) {
            close();
            request.refuse();
        }
    }

    /** Gives the body to the request, until that has all of it or waits again. */
    void replay() {
        try {
            while (extent != null && !request.waits()) {
                byte[] bytes = extent.read();
                if (extent.isEmpty()) {
                    close();
                }
                request.take(bytes, complete && extent == null);
            }
        } catch (IOException e) {
            close();
            request.refuse();
        }
    }

    void close() {
        if (poll != null) {
            poll.cancel(false);
            poll = null;
        }
        if (extent != null) {
            extent.close();
            extent = null;
        }
    }
}
