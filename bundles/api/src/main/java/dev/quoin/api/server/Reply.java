package dev.quoin.api.server;

import com.google.protobuf.ByteString;
import dev.quoin.api.memory.MemoryBudget;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Takes the outcome of one request: exactly one call, on any thread of the member's; must not block.
 * If it throws instead of taking the response, {@link #failed} follows.
 */
@ConsumerType
public interface Reply<T> {

    /** The answer. Responses of the v3 API come with their header whole. */
    void done(T response);

    /** The request was refused, or its outcome is unknown (the time-outs, {@link EtcdError#STOPPED}). */
    void failed(MemberException failure);

    /** The nanoseconds until the caller's deadline; {@link Long#MAX_VALUE} if it has none. Any thread. */
    default long nanosLeft() {
        return Long.MAX_VALUE;
    }

    /**
     * Asks for memory in which to build the response. Each call replaces the amount of the call before; 0 gives it back. A
     * response that gets none is passed to {@link #doneInPieces}. Any thread, one at a time, before the outcome.
     *
     * @return whether the response may take this many bytes in total
     */
    default boolean reserve(long bytes) {
        return bytes <= MemoryBudget.PROCESS.limit() / 4;
    }

    /** Whether a response of about this size should go to {@link #doneInPieces} however much memory is free. Any thread. */
    default boolean prefersPieces(long bytes) {
        return false;
    }

    /**
     * The answer, instead of {@link #done}, as the pieces of its protobuf encoding. The default fails it as too large.
     *
     * @param bytes length of all pieces together
     */
    default void doneInPieces(int bytes, Pieces<ByteString> pieces) {
        pieces.close();
        String reason = "a response of " + bytes + " bytes does not fit into the member's memory for responses; ask"
                + " for fewer keys with a limit, or use gRPC";
        failed(pieces.applied() ? MemberException.responseLost(reason) : MemberException.exhausted(reason));
    }
}
