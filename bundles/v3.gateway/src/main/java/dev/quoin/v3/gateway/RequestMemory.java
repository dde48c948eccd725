package dev.quoin.v3.gateway;

import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import io.grpc.Status;
import io.grpc.StatusException;

/** What the requests of one call hold of the memory budget until the member has taken them. Confined to its event loop. */
final class RequestMemory {
    /** Text that is not complete is in a buffer that grows by doubling, and is copied at its end. */
    private static final int BUFFER_COPIES = 3;

    /** Apart, so that a request with a large value and few objects is not refused for its objects. */
    private final Charge objects;

    private final Charge text;
    private final Charge buffer;

    RequestMemory(Charge request) {
        objects = request.child(Charge.Kind.REQUEST);
        text = request.child(Charge.Kind.REQUEST);
        buffer = request.child(Charge.Kind.REQUEST);
    }

    /** Charges the text of a request that is not complete. */
    void buffered(long bytes) throws StatusException {
        if (!buffer.trySet(BUFFER_COPIES * bytes)) {
            throw refusal(buffer, BUFFER_COPIES * bytes - buffer.bytes());
        }
    }

    /** A complete text is about to be decoded. Its length stands for all its strings and bytes, and has been admitted before. */
    void decoding(int textBytes) {
        text.add(textBytes);
        buffer.set(0);
    }

    /** Asks for the heap of an object before it is built. */
    boolean object(long bytes) {
        return objects.tryAdd(bytes);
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
