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
 * The memory budget charges of one gRPC call. The transport charges each message as soon as its length is known; the
 * call then adjusts that charge to the decoded size. Confined to the call's event loop, except for {@link #sending}.
 */
public final class CallMemory implements AutoCloseable {
    /** A connection attribute, set by the endpoint, that supplies the {@code CallMemory} of the call being created. */
    public static final Attributes.Key<Supplier<@Nullable CallMemory>> OF_NEW_CALL =
            Attributes.Key.create("quoin-call-memory");

    static final Context.Key<CallMemory> KEY = Context.key("quoin-call-memory");

    /**
     * The heap that one call's objects take in the transport, the service and the member, measured on a watch stream.
     */
    private static final int CALL_BYTES = 3_584;

    private static final int MESSAGE_BYTES = 64;

    private final CallKind kind;
    private final Charge call;
    private final Charge messages;

    /** What was charged for each message that has arrived and is not decoded yet. */
    private final Queue<Long> undecoded = new ArrayDeque<>(2);

    /** The bytes charged for the message that is being decoded. */
    private long decodedBytes;

    private int length;
    private boolean inProcess;

    /** The charge for responses on their way to the event loop. Opened on first use, since most calls need none. */
    private volatile @Nullable Charge queued;

    public CallMemory(Account account, CallKind kind) {
        this.kind = kind;
        this.call = account.open(kind.lasting() ? Charge.Kind.LASTING : Charge.Kind.REQUEST, kind.essential());
        call.classify(kind.work());
        this.messages = kind.oneRequest() && !kind.lasting() ? call : call.child(Charge.Kind.REQUEST);
    }

    /** The bytes to charge for a message. It exists twice: as frames and an array, then as an array and a log entry. */
    public static long messageBytes(long length) {
        return MESSAGE_BYTES + 2 * length;
    }

    /** The result of asking for memory. */
    public enum Outcome {
        CHARGED,
        /** The charge is queued. The {@code granted} callback runs, on any thread, once it has been made. */
        WAITS,
        /** It can never fit, or too many calls wait. */
        REFUSED
    }

    /** The bytes to charge for a call's own objects and headers. */
    public static long callBytes(long headerBytes) {
        return CALL_BYTES + 2 * headerBytes;
    }

    /**
     * Charges the call itself. A lasting call is refused instead of queued: it would wait for another lasting call to
     * end, which may never happen.
     */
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

    /**
     * Like {@link #admit}, for an in-process caller. That caller already holds memory, so it must not wait for more.
     */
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

    /** Records that a complete message has arrived, for which {@code bytes} were charged to {@link #messages}. */
    public void arrived(long bytes) {
        undecoded.add(bytes);
    }

    /** Returns the bytes to charge before decoding a request, beyond the transport's charge. May be negative. */
    long decoding(EncodedRequest request) {
        Long charged = undecoded.poll();
        inProcess = charged == null;
        length = request.length();
        // An in-process sender is already charged for the encoded bytes, but a lasting call outlives that charge.
        long bytes = charged == null && !kind.lasting() ? 0 : messageBytes(request.length());
        decodedBytes = bytes + request.objectBytes();
        // The length differs if the message was compressed.
        return decodedBytes - (charged == null ? 0 : charged);
    }

    /**
     * Charges the bytes that {@link #decoding} returned. A streaming call must not wait here, since the transport may
     * be waiting to charge its next message. Nor may an in-process caller, which already holds memory.
     */
    Outcome chargeDecoded(long more, Runnable granted) {
        // An ordinary request is only a little larger when decoded. Up to 4 KiB and an eighth of its length, that is
        // charged even if it does not fit, so that a request which was admitted once does not wait a second time.
        if (more <= MemoryBudget.SMALL_BYTES / 8 + length / 8) {
            messages.add(more);
            return Outcome.CHARGED;
        }
        boolean mayWait = kind.oneRequest() && !inProcess;
        // A call that can wait may exceed its share only if it already holds at least half of what it needs.
        if ((!mayWait || more <= decodedBytes / 2) && messages.tryExtend(more)) {
            return Outcome.CHARGED;
        }
        return mayWait ? charge(more, granted) : Outcome.REFUSED;
    }

    /**
     * Moves the charge for the single request of a lasting call to the call itself, before the service gets the
     * request.
     *
     * @return false if the budget for lasting calls has no room for it
     */
    boolean keep() {
        if (kind.oneRequest() && kind.lasting()) {
            boolean kept = call.tryAdd(decodedBytes);
            messages.add(-decodedBytes);
            return kept;
        }
        return true;
    }

    /** Releases the charge for a streamed message once the service has taken it. */
    void taken() {
        if (!kind.oneRequest()) {
            messages.add(-decodedBytes);
        }
    }

    /** The charge for responses being copied into the transport's buffers. Called on the service's thread. */
    Charge sending() {
        Charge open = queued;
        if (open == null) {
            open = call.child(Charge.Kind.RESPONSE);
            queued = open;
        }
        return open;
    }

    /** Releases {@code bytes} of {@link #sending}, because the transport charges them from now on. */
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
