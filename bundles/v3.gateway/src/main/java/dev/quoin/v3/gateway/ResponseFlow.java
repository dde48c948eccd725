package dev.quoin.v3.gateway;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.quoin.api.memory.Charge;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.v3.gateway.json.MessagePrinter;
import java.util.concurrent.Executor;

/** Prints the responses of one call, one at a time and no faster than the client reads. Confined to its event loop. */
final class ResponseFlow {

    /** Large enough that ordinary responses are one HTTP chunk, small enough not to hold up the event loop. */
    private static final int PIECE_CHARS = 256 * 1024;

    /** The objects of a message, such as a key-value, beside its bytes. */
    private static final int MESSAGE_BYTES = 160;

    /** A piece is there as base64, in a buffer that grows by doubling, and as bytes. It ends with a value of any length. */
    private static final long PIECE_COPIES = 4;

    private static final int PIECE_BYTES_MAX = 2 << 20;

    private final Output output;
    private final Executor loop;
    private final Charge memory;
    private final boolean stream;
    private boolean busy;
    private boolean discarded;

    ResponseFlow(Output output, Executor loop, Charge memory, boolean stream) {
        this.output = output;
        this.loop = loop;
        this.memory = memory;
        this.stream = stream;
    }

    /** Whether a response is being written. */
    boolean busy() {
        return busy;
    }

    /** Writes a response and runs {@code written} when the client can take another. */
    void write(Message response, Runnable written) {
        if (discarded) {
            return;
        }
        int size = response.getSerializedSize();
        long bytes = size + PIECE_COPIES * Math.min(size, PIECE_BYTES_MAX) + MESSAGE_BYTES * listedMessages(response);
        // The member sends a response only when there is room for this too, and keeps charging that of a watch.
        if (!(response instanceof WatchResponse)) {
            memory.add(bytes);
        }
        busy = true;
        next(new MessagePrinter(stream ? "{\"result\":" : "", response, stream ? "}" : ""), written);
    }

    /** The messages in a response's lists, and in those of a transaction's responses. */
    private static long listedMessages(Message message) {
        long count = 0;
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (!field.isRepeated()) {
                if (field.getContainingOneof() != null
                        && message.hasField(field)
                        && message.getField(field) instanceof Message inner) {
                    count += listedMessages(inner);
                }
                continue;
            }
            int size = message.getRepeatedFieldCount(field);
            count += size;
            for (int i = 0; message instanceof TxnResponse && i < size; i++) {
                count += listedMessages((Message) message.getRepeatedField(field, i));
            }
        }
        return count;
    }

    /** Drops the current response and all later ones. */
    void discard() {
        discarded = true;
        release();
    }

    private void next(MessagePrinter printer, Runnable written) {
        if (discarded) {
            return;
        }
        if (printer.done()) {
            release();
            written.run();
            return;
        }
        byte[] piece = printer.next(PIECE_CHARS);
        if (!output.write(piece, printer.done())) {
            output.onWritable(() -> loop.execute(() -> next(printer, written)));
        } else if (printer.done()) {
            next(printer, written);
        } else {
            loop.execute(() -> next(printer, written));
        }
    }

    private void release() {
        busy = false;
        memory.set(0);
    }
}
