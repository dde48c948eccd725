package dev.quoin.api.server;

import com.google.protobuf.ByteString;
import dev.quoin.api.memory.MemoryBudget;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A callback that receives the outcome of one request. The member calls one of {@link #done}, {@link #doneInPieces} and
 * {@link #failed}, once. If the callback throws while it receives a response, {@link #failed} is called afterwards.
 *
 * <p>The call may come on any thread, including the one that is making the request, and must not block.
 *
 * @param <T> the type of the response
 */
@ConsumerType
public interface Reply<T> {

    /** Receives the response of a successful request. A response of the v3 API has a complete header. */
    void done(T response);

    /**
     * Receives the error of a failed request. After a timeout or {@link EtcdError#STOPPED} the outcome is unknown, so a
     * write may still take effect.
     */
    void failed(MemberException failure);

    /** Returns the nanoseconds until the caller's deadline; {@link Long#MAX_VALUE} if it has none. Any thread may call it. */
    default long nanosLeft() {
        return Long.MAX_VALUE;
    }

    /**
     * Reserves the memory in which the member builds the response. Each call replaces the previous reservation, and 0
     * releases it. If the reservation is refused, the response is passed to {@link #doneInPieces}. The member calls
     * this method before it delivers the outcome, from any thread but never concurrently.
     *
     * @return whether the response may take this many bytes in total
     */
    default boolean reserve(long bytes) {
        return bytes <= MemoryBudget.PROCESS.limit() / 4;
    }

    /** Returns whether a response of about this size should go to {@link #doneInPieces} however much memory is free. Any thread may call it. */
    default boolean prefersPieces(long bytes) {
        return false;
    }

    /**
     * Receives a large response as consecutive pieces of its protobuf encoding, in place of {@link #done}. The receiver
     * must close the pieces. The default implementation closes them and reports to {@link #failed} that the response is
     * too large.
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
