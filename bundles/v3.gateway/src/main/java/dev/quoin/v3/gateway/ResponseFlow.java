package dev.quoin.v3.gateway;

import com.google.protobuf.Message;
import dev.quoin.v3.gateway.ResponseBudget.Response;
import dev.quoin.v3.gateway.json.MessagePrinter;
import io.grpc.Status;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Prints the responses of one call, one at a time and no faster than the client reads. Confined to its event loop. */
final class ResponseFlow {

    /** Large enough that ordinary responses are one HTTP chunk, small enough not to hold up the event loop. */
    private static final int PIECE_CHARS = 256 * 1024;

    private final Output output;
    private final Executor loop;
    private final ResponseBudget budget;
    private final boolean stream;
    private @Nullable Response held;
    private boolean discarded;

    ResponseFlow(Output output, Executor loop, ResponseBudget budget, boolean stream) {
        this.output = output;
        this.loop = loop;
        this.budget = budget;
        this.stream = stream;
    }

    /** Whether a response is being written. */
    boolean busy() {
        return held != null;
    }

    /** Writes a response and runs {@code written} when the client can take another; or says why it cannot. */
    Status write(Response response, Runnable written) {
        Message message = response.message();
        if (message == null) {
            return Status.RESOURCE_EXHAUSTED.withDescription(
                    response.bytes() <= budget.limit()
                            ? "etcdserver: too many requests"
                            : "response of " + response.bytes() + " bytes exceeds the JSON gateway's limit of "
                                    + budget.limit() + "; set \"limit\" and read in pages, or use gRPC");
        }
        held = response;
        if (discarded) {
            release();
        } else {
            next(new MessagePrinter(stream ? "{\"result\":" : "", message, stream ? "}" : ""), written);
        }
        return Status.OK;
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
        if (held != null) {
            budget.release(held);
            held = null;
        }
    }
}
