package dev.quoin.calls;

import dev.quoin.api.memory.Account;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import io.grpc.Attributes;
import io.grpc.Context;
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

    /** The objects of a call in the transport, the service and the member: what a heap histogram shows of a watch stream. */
    private static final int CALL_BYTES = 3_584;

    private static final int MESSAGE_BYTES = 64;

    private final CallKind kind;
    private final Charge call;
    private final Charge messages;

    /** What was charged for each message that has arrived and is not decoded yet. */
    private final Queue<Long> undecoded = new ArrayDeque<>(2);

    /** What the message that is being decoded takes. */
    private long decodedBytes;

    private int length;
    private boolean inProcess;

    /** For responses on their way to the event loop. Most calls need none. */
    private volatile @Nullable Charge queued;

    public CallMemory(Account account, CallKind kind) {
        this.kind = kind;
        this.call = account.open(kind.lasting() ? Charge.Kind.LASTING : Charge.Kind.REQUEST, kind.essential());
        this.messages = kind.oneRequest() && !kind.lasting() ? call : call.child(Charge.Kind.REQUEST);
    }

    /** What a message takes: it is there as frames and an array, then as an array and a log entry. */
    public static long messageBytes(long length) {
        return MESSAGE_BYTES + 2 * length;
    }

    /** How a charge went that may wait. */
    public enum Outcome {
        CHARGED,
        /** The task that was given runs, on any thread, when it is charged. */
        WAITS,
        /** It can never fit, or too many calls wait. */
        REFUSED
    }

    /** What the call itself is charged. */
    public static long callBytes(long headerBytes) {
        return CALL_BYTES + 2 * headerBytes;
    }

    /** Charges the call itself. A lasting one does not wait: only the end of another would make room, which may never come. */
    public Outcome admit(long bytes, Runnable granted) {
        if (call.tryAdd(bytes)) {
            return Outcome.CHARGED;
        }
        if (kind.lasting() || !call.canWait(bytes)) {
            return Outcome.REFUSED;
        }
        call.add(bytes);
        return call.addOrWait(0, granted) ? Outcome.CHARGED : Outcome.WAITS;
    }

    /** The same for a caller in this process. It has been admitted itself, and must not wait while it holds memory. */
    boolean admitInProcess() {
        if (kind.lasting()) {
            return call.tryAdd(CALL_BYTES);
        }
        call.add(CALL_BYTES);
        return true;
    }

    /** Charges more to {@link #messages}. */
    public Outcome charge(long bytes, Runnable granted) {
        if (!messages.couldHold(bytes)) {
            return Outcome.REFUSED;
        }
        if (!messages.canWait(0)) {
            return messages.tryAdd(bytes) ? Outcome.CHARGED : Outcome.REFUSED;
        }
        return messages.addOrWait(bytes, granted) ? Outcome.CHARGED : Outcome.WAITS;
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

    /** What has to be charged, beyond what the transport has, before a message is decoded. May be negative. */
    long decoding(EncodedRequest request) {
        Long charged = undecoded.poll();
        inProcess = charged == null;
        length = request.length();
        // Within the process the sender is charged the bytes, unless the call stays.
        long bytes = charged == null && !kind.lasting() ? 0 : messageBytes(request.length());
        decodedBytes = bytes + request.objectBytes();
        // The length differs if the message was compressed.
        return decodedBytes - (charged == null ? 0 : charged);
    }

    /**
     * Charges what {@link #decoding} returned. A stream cannot wait here, since the transport may wait for its next message; nor can
     * a caller in this process, which holds memory of its own.
     */
    Outcome chargeDecoded(long more, Runnable granted) {
        if (more <= MemoryBudget.SMALL_BYTES / 8 + length / 8) {
            messages.add(more);
            return Outcome.CHARGED;
        }
        boolean mayWait = kind.oneRequest() && !inProcess;
        if ((!mayWait || more <= decodedBytes / 2) && messages.tryExtend(more)) {
            return Outcome.CHARGED;
        }
        return mayWait ? charge(more, granted) : Outcome.REFUSED;
    }

    /**
     * The service is about to take the message that was decoded. The only request of a call stays charged.
     *
     * @return false if the call is a lasting one and there is no room for its request
     */
    boolean keep() {
        if (kind.oneRequest() && kind.lasting()) {
            boolean kept = call.tryAdd(decodedBytes);
            messages.add(-decodedBytes);
            return kept;
        }
        return true;
    }

    /** The service has taken the message that was decoded. */
    void taken() {
        if (!kind.oneRequest()) {
            messages.add(-decodedBytes);
        }
    }

    /** What a response is charged to while it is copied into the transport's buffers. The service's thread. */
    Charge sending() {
        Charge open = queued;
        if (open == null) {
            open = call.child(Charge.Kind.RESPONSE);
            queued = open;
        }
        return open;
    }

    /** The transport counts so many bytes of what the service has sent from now on. */
    public void sent(long bytes) {
        Charge open = queued;
        if (open != null && open.bytes() > 0) {
            open.add(-bytes);
        }
    }

    @Override
    public void close() {
        call.close();
    }
}
