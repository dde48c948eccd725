package dev.quoin.calls;

import dev.quoin.api.memory.Account;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What one gRPC call holds of the memory budget. The transport charges each message when its length is known; the call corrects
 * that to the size of its decoded form. Confined to the call's event loop, but for {@link #sending}.
 */
public final class CallMemory implements AutoCloseable {
    /** On a connection of the endpoint: gives the memory of the call that is being created. */
    public static final Attributes.Key<Supplier<@Nullable CallMemory>> OF_NEW_CALL =
            Attributes.Key.create("quoin-call-memory");

    static final Context.Key<CallMemory> KEY = Context.key("quoin-call-memory");

    /** The objects of a call in the transport, the service and the member. */
    private static final int CALL_BYTES = 4 << 10;

    private static final int MESSAGE_BYTES = 64;

    private final CallKind kind;
    private final Charge call;
    private final Charge messages;

    /** What was charged for each message that has arrived and is not decoded yet. */
    private final Queue<Long> undecoded = new ArrayDeque<>(2);

    /** For responses on their way to the event loop. Most calls need none. */
    private volatile @Nullable Charge queued;

    public CallMemory(Account account, CallKind kind) {
        this.kind = kind;
        this.call = account.open(kind.lasting() ? Charge.Kind.LASTING : Charge.Kind.REQUEST, kind.essential());
        this.messages = kind.oneRequest() ? call : call.child(Charge.Kind.REQUEST);
    }

    /** What a message takes: it is there as frames and an array, then as an array and a log entry. */
    public static long messageBytes(long length) {
        return MESSAGE_BYTES + 2 * length;
    }

    /** Charges the call itself. Returns why it is refused, or null. */
    public @Nullable String admit(long headerBytes) {
        long bytes = CALL_BYTES + 2 * headerBytes;
        return call.tryAdd(bytes) ? null : Refusals.reason(call, bytes);
    }

    public Charge call() {
        return call;
    }

    /** What the transport charges messages to. */
    public Charge messages() {
        return messages;
    }

    /** A message has arrived whole, and so much of {@link #messages} is for it. */
    public void arrived(long bytes) {
        undecoded.add(bytes);
    }

    /**
     * Charges a message that is about to be decoded.
     *
     * @return the bytes for {@link #taken}
     * @throws StatusException if they do not fit
     */
    long decoding(EncodedRequest request) throws StatusException {
        long bytes = messageBytes(request.length());
        Long charged = undecoded.poll();
        if (charged == null) {
            // From within the process: the sender holds the bytes already.
            messages.add(bytes);
        }
        long held = charged == null ? bytes : charged;
        // The length differs if the message was compressed.
        long more = bytes - held + request.objectBytes();
        if (more <= MemoryBudget.SMALL_BYTES / 8) {
            messages.add(more);
        } else if (!messages.tryAdd(more)) {
            throw Status.RESOURCE_EXHAUSTED
                    .withDescription(Refusals.reason(messages, more))
                    .asException();
        }
        return held + more;
    }

    /** The service has taken a message. The only request of a call stays charged. */
    void taken(long bytes) {
        if (!kind.oneRequest()) {
            messages.add(-bytes);
        }
    }

    /** A response is about to be copied into the transport's buffers. The service's thread. */
    void sending(int bytes) {
        Charge open = queued;
        if (open == null) {
            open = call.child(Charge.Kind.REQUEST);
            queued = open;
        }
        open.add(bytes);
    }

    /** The transport has begun to count what the service has sent. */
    public void sent() {
        Charge open = queued;
        if (open != null) {
            open.set(0);
        }
    }

    @Override
    public void close() {
        call.close();
    }
}
