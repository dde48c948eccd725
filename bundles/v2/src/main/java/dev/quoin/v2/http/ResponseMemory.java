package dev.quoin.v2.http;

import dev.quoin.api.memory.Charge;

/**
 * What the response to one request holds while it is built and sent. A read that finds no room drops what it has built, waits for
 * all that it is known to need, and begins again. One thread at a time.
 */
public final class ResponseMemory {
    private final Charge charge;
    private long needed;
    private boolean lacking;

    public ResponseMemory(Charge charge) {
        this.charge = charge;
    }

    /** Takes bytes for a read; a negative number gives them back. After false, {@link #await} has to follow. */
    public boolean take(long bytes) {
        needed += bytes;
        lacking |= needed > charge.bytes() && !charge.trySet(needed);
        return !lacking;
    }

    /** The same for a write, which cannot begin again. */
    public boolean extend(long bytes) {
        long more = needed + bytes - charge.bytes();
        boolean fits = more <= 0 || charge.tryExtend(more);
        needed += fits ? bytes : 0;
        return fits;
    }

    /** Whether a {@link #take} has failed. */
    public boolean lacking() {
        return lacking;
    }

    /**
     * Waits for what the read needs, unless its client leaves first.
     *
     * @param granted runs on any thread, and must not block
     * @throws HttpError if it can never fit
     */
    public void await(Runnable granted) throws HttpError {
        long wanted = needed;
        needed = 0;
        lacking = false;
        charge.set(0);
        if (!charge.couldHold(wanted)) {
            throw HttpError.noMemory(charge.refusal(wanted));
        }
        if (charge.addOrWait(wanted, granted)) {
            granted.run();
        }
    }
}
