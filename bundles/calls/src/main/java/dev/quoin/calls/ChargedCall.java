package dev.quoin.calls;

import com.google.protobuf.MessageLite;
import dev.quoin.api.memory.MemoryBudget;
import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.function.Supplier;

/**
 * Charges a service's responses from the moment at which grpc-java copies them into direct memory, on any thread, until
 * the connection's event loop takes over the charge. While the budget is overdrawn, a large response ends its call
 * instead.
 *
 * <p>{@link #get} gives the underlying call to a service that writes a response in parts.
 */
final class ChargedCall<Q, R> extends ForwardingServerCall.SimpleForwardingServerCall<Q, R>
        implements Supplier<ServerCall<Q, R>> {
    /** A response up to this size is covered by the charge of its call. */
    private static final int UNCOUNTED_BYTES_MAX = 1024;

    private final CallMemory memory;
    private volatile boolean refused;

    ChargedCall(ServerCall<Q, R> call, CallMemory memory) {
        super(call);
        this.memory = memory;
    }

    @Override
    public ServerCall<Q, R> get() {
        return delegate();
    }

    @Override
    public void sendMessage(R response) {
        if (refused) {
            return;
        }
        int bytes = response instanceof MessageLite message ? message.getSerializedSize() : 0;
        if (bytes > MemoryBudget.SMALL_BYTES && memory.sending().isOverdrawn()) {
            refuse();
            return;
        }
        if (bytes > UNCOUNTED_BYTES_MAX) {
            memory.sending().add(bytes);
        }
        super.sendMessage(response);
    }

    /**
     * Ends a stream with UNAVAILABLE, the only status after which clients reopen it. A unary call gets UNKNOWN, since
     * its response may be that of a write, which the client must not repeat.
     */
    private void refuse() {
        refused = true;
        Status status = getMethodDescriptor().getType().serverSendsOneMessage() ? Status.UNKNOWN : Status.UNAVAILABLE;
        super.close(status.withDescription(memory.call().dropped()), new Metadata());
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (!refused) {
            super.close(status, trailers);
        }
    }
}
