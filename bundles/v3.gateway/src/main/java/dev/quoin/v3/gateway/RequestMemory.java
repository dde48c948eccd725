package dev.quoin.v3.gateway;

import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import io.grpc.Status;
import io.grpc.StatusException;

/** What the requests of one call hold of the memory budget until the member has taken them; an only request, until the call ends. Confined to its event loop. */
final class RequestMemory {
    /** Text that is not complete is in a buffer that grows by doubling, and is copied at its end. */
    private static final int BUFFER_COPIES = 3;

    /** Apart, so that a request with a large value and few objects is not refused for its objects. */
    private final Charge objects;

    private final Charge text;
    private final Charge buffer;
    private final boolean oneRequest;
    private boolean reserved;

    RequestMemory(Charge request, boolean oneRequest) {
        this.oneRequest = oneRequest;
        objects = request.child(Charge.Kind.REQUEST);
        text = request.child(Charge.Kind.REQUEST);
        buffer = request.child(Charge.Kind.REQUEST);
    }

    /** Charges the text of a request that is not complete. */
    void buffered(long bytes) throws StatusException {
        long more = BUFFER_COPIES * bytes - buffer.bytes();
        if (oneRequest && !reserved && buffer.couldHold(more) && buffer.canWait(more)) {
            // One part at most is counted without room, since reserveRest follows.
            buffer.add(more);
        } else if (more > 0 && !buffer.tryExtend(more)) {
            throw refusal(buffer, more);
        }
    }

    /**
     * Takes the memory for the rest of a text that is no longer small: texts that grew side by side would fill the budget, and none
     * could end. Returns false if reading has to pause until {@code granted} runs.
     */
    boolean reserveRest(long messageBytesMax, Runnable granted) {
        if (!oneRequest
                || reserved
                || buffer.bytes() == 0
                || (buffer.bytes() <= MemoryBudget.SMALL_BYTES && !buffer.isOverdrawn())) {
            return true;
        }
        reserved = true;
        if (!buffer.canWait(0)) {
            // It would hold what the other waiting requests need. It goes on, and is refused if the budget runs out.
            return true;
        }
        long likely = Math.min(BUFFER_COPIES * messageBytesMax, buffer.budget().limit() / 8);
        return buffer.addOrWait(Math.max(0, likely - buffer.bytes()), granted);
    }

    /** A complete text is about to be decoded. Its length stands for all its strings and bytes, and has been admitted before. */
    void decoding(int textBytes) {
        text.add((long) (oneRequest ? HttpResponder.REQUEST_COPIES : 1) * textBytes);
        buffer.set(0);
    }

    /** Asks for the heap of an object before it is built. */
    boolean object(long bytes) {
        // Those of an ordinary request are little beside its text, for which it has waited.
        if (objects.bytes() + bytes <= MemoryBudget.SMALL_BYTES / 8 + text.bytes() / 8) {
            objects.add(bytes);
            return true;
        }
        return objects.tryExtend(bytes);
    }

    StatusException objectRefusal() {
        return refusal(objects, MemoryBudget.SMALL_BYTES);
    }

    /** The member has taken, and charged, all requests so far. */
    void taken() {
        objects.set(0);
        text.set(0);
    }

    private static StatusException refusal(Charge charge, long bytes) {
        return Status.RESOURCE_EXHAUSTED.withDescription(charge.refusal(bytes)).asException();
    }
}
