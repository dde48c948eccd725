package dev.quoin.endpoint.http;

import static dev.quoin.api.endpoint.HttpResponder.REQUEST_COPIES;

import dev.quoin.api.memory.Charge;
import dev.quoin.calls.Refusals;
import org.jspecify.annotations.Nullable;

/** What one HTTP request holds of the memory budget. Confined to the connection's event loop. */
final class RequestMemory {
    /** The objects of a request in the endpoint and in its handler. */
    private static final int REQUEST_BYTES = 4 << 10;

    /** What a part of the body costs beyond its bytes: a client may send one byte at a time. */
    private static final int PART_BYTES = 32;

    private final Charge own;
    private final Charge handler;
    private @Nullable Charge unread;
    private long bodyCharged;
    private boolean waits;

    /** What did not fit. */
    private long wanted;

    RequestMemory(Charge own) {
        this.own = own;
        this.handler = own.child(Charge.Kind.REQUEST);
    }

    /** As {@link HttpResponder#memory}. */
    Charge handler() {
        return handler;
    }

    /** Opens a charge that ends with the request. */
    Charge open() {
        return own.child(Charge.Kind.REQUEST);
    }

    /** Whether the body must not be read, because there is no memory for it yet. */
    boolean waits() {
        return waits;
    }

    /** Charges the request and its head; false if they do not fit. */
    boolean admit(long headBytes) {
        wanted = REQUEST_COPIES * headBytes;
        return own.tryAdd(REQUEST_BYTES) && handler.tryAdd(wanted);
    }

    /**
     * Charges a body of a known length before it is read, or begins to wait.
     *
     * @param granted runs on any thread when the wait is over, and must lead to {@link #granted}
     * @return false if it can never fit
     */
    boolean expect(long length, Runnable granted) {
        wanted = REQUEST_COPIES * length;
        if (!handler.couldHold(wanted)) {
            return false;
        }
        bodyCharged = wanted;
        waits = !handler.addOrWait(wanted, granted);
        return true;
    }

    void granted() {
        waits = false;
        if (unread != null) {
            unread.close();
        }
    }

    /** Charges what has come of the body so far; false if it does not fit. */
    boolean collected(long bytes, int parts) {
        long held = bytes + (long) PART_BYTES * parts;
        if (waits) {
            if (unread == null) {
                unread = own.child(Charge.Kind.WAITING);
            }
            return unread.trySet(held);
        }
        long more = Math.max(REQUEST_COPIES * bytes, held - PART_BYTES) - bodyCharged;
        if (more <= 0) {
            return true;
        }
        wanted = more;
        bodyCharged += more;
        return handler.tryAdd(more);
    }

    /** The body goes to the handler in parts after all. */
    void uncollect() {
        handler.add(-bodyCharged);
        bodyCharged = 0;
    }

    /** The response has no end in sight. */
    void lasts() {
        own.child(Charge.Kind.LASTING).add(own.bytes());
        own.set(0);
    }

    /** The handler has given the whole response. */
    void answered() {
        granted();
        handler.close();
    }

    /** What the client is told after something did not fit. */
    String refusal() {
        return Refusals.reason(handler, wanted);
    }

    void close() {
        own.close();
    }
}
