package dev.quoin.endpoint.http;

import static dev.quoin.api.endpoint.HttpResponder.REQUEST_COPIES;

import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.calls.Refusals;
import dev.quoin.endpoint.connection.Drain;
import org.jspecify.annotations.Nullable;

/** What one HTTP request holds of the memory budget. Confined to the connection's event loop. */
final class RequestMemory {
    /** The heap that one request's objects take in the endpoint and in its handler. */
    private static final int REQUEST_BYTES = 4 << 10;

    /** What a part of the body costs beyond its bytes: a client may send one byte at a time. */
    private static final int PART_BYTES = 32;

    private final Charge own;

    /** The single charge for head and body until the response, so that a waiting request holds no other charge. */
    private final Charge handler;

    /** Runs on any thread when a wait ends. It must arrange for {@link #granted} to be called on the event loop. */
    private final Runnable onGrant;

    /** Counts the request until it ends or its response turns out to be a stream. */
    private final Drain.Entry inFlight;

    private @Nullable Charge unread;

    /** The bytes charged for the body, including those that the request is waiting for. */
    private long bodyCharged;

    /** The bytes charged for the body before the wait began. */
    private long bodyHeld;

    private long objectBytes;
    private boolean waits;

    /** The size of the last charge attempted, for the text of a refusal. */
    private long wanted;

    RequestMemory(Charge own, Runnable onGrant, Drain.Entry inFlight) {
        this.inFlight = inFlight;
        this.own = own;
        this.handler = own.child(Charge.Kind.REQUEST);
        this.onGrant = onGrant;
    }

    /** The charge that {@link HttpResponder#memory} returns. */
    Charge handler() {
        return handler;
    }

    /** Opens a charge that ends with the request. */
    Charge open(Charge.Kind kind) {
        return own.child(kind);
    }

    /** Whether the body must not be read, because there is no memory for it yet. */
    boolean waits() {
        return waits;
    }

    /** Charges the request and its head, or begins to wait. Returns false if it is refused. */
    boolean admit(long headBytes) {
        wanted = REQUEST_BYTES + REQUEST_COPIES * headBytes;
        if (!handler.tryAdd(wanted)) {
            if (!handler.couldHold(wanted) || !handler.canWait(wanted)) {
                return false;
            }
            handler.add(wanted);
            waits = !handler.addOrWait(0, onGrant);
        }
        objectBytes = REQUEST_BYTES;
        return true;
    }

    /** Charges a body of a known length before it is read, or begins to wait. Returns false if it is refused. */
    boolean expect(long length) {
        return growBody(REQUEST_COPIES * length);
    }

    private boolean growBody(long total) {
        wanted = total - bodyCharged;
        if (wanted <= 0) {
            return true;
        }
        if (!handler.couldHold(wanted)) {
            return false;
        }
        bodyHeld = bodyCharged;
        bodyCharged = total;
        if (!handler.canWait(0)) {
            return handler.tryAdd(wanted);
        }
        waits = !handler.addOrWait(wanted, onGrant);
        return true;
    }

    void granted() {
        waits = false;
        if (unread != null) {
            unread.set(0);
        }
    }

    /**
     * Charges what has come of the body so far, or begins to wait. A body that is no longer small takes the memory for its rest at
     * once: bodies that grew side by side would fill the budget, and none could end. Returns false if it is refused.
     *
     * @param lengthMax the most that the whole body can be
     */
    boolean collected(long bytes, int parts, long lengthMax) {
        long held = bytes + (long) PART_BYTES * parts;
        long total = Math.max(REQUEST_COPIES * bytes, held - PART_BYTES);
        if (!waits && total > bodyCharged) {
            long likely = Math.min(REQUEST_COPIES * lengthMax, handler.budget().limit() / 8);
            if (bodyCharged > MemoryBudget.SMALL_BYTES) {
                wanted = total - bodyCharged;
                bodyCharged = total;
                return handler.tryExtend(wanted);
            }
            if (!growBody(total > MemoryBudget.SMALL_BYTES ? Math.max(total, likely) : total)) {
                return false;
            }
        }
        if (waits && unread == null) {
            unread = own.child(Charge.Kind.WAITING);
        }
        return !waits || unread == null || unread.trySet(Math.max(0, held - bodyHeld));
    }

    /** Releases the excess charge once the body's length is known. */
    void whole(long length) {
        long spare = Math.max(0, bodyCharged - REQUEST_COPIES * length);
        bodyCharged -= spare;
        handler.add(-spare);
    }

    /** Releases the body's charge, because the handler takes the body as a stream. */
    void uncollect() {
        handler.add(-bodyCharged);
        bodyCharged = 0;
    }

    /** Moves the request's objects to a lasting charge, because the response is a stream. */
    void lasts() {
        inFlight.end();
        moveObjects(own.child(Charge.Kind.LASTING));
    }

    /** Releases the handler's charge once it has supplied the whole response. */
    void answered() {
        granted();
        moveObjects(own);
        handler.close();
    }

    private void moveObjects(Charge to) {
        to.add(objectBytes);
        handler.add(-objectBytes);
        objectBytes = 0;
    }

    /** The error text for a request that did not fit the budget. */
    String refusal() {
        return Refusals.reason(handler, wanted);
    }

    void close() {
        inFlight.end();
        own.close();
    }
}
