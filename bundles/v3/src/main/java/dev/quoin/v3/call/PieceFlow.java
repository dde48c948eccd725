package dev.quoin.v3.call;

import dev.quoin.api.memory.Charge;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.Reply;
import dev.quoin.calls.member.Statuses;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Moves pieces from the member to the connection: waits for memory, asks for one piece, writes it, and waits until
 * the connection has taken it. On the call's event loop, but for the methods of {@link Reply}.
 */
final class PieceFlow<T> implements Reply<T> {
    /** Bytes that may wait in the transport when the next piece is asked for. */
    static final int READY_BYTES = 128 << 10;

    /** What a piece is taken to need until it has come: most have a quarter of this, and a large value comes whole. */
    private static final int PIECE_BYTES = 1 << 20;

    private static final long WAIT_MILLIS_MAX = 30_000;

    /** Where the pieces go. */
    interface Sink<T> {
        /** Takes a piece, and returns its size. */
        int add(T piece);

        /** Writes while the call is ready; true where nothing is left of the pieces so far. */
        boolean write();
    }

    private final Pieces<T> pieces;
    private final Sink<T> sink;
    private final ResponseCall<?, ?> call;
    private EventLoop.@Nullable Timer timeout;
    private boolean writing;
    private boolean closed;

    PieceFlow(Pieces<T> pieces, Sink<T> sink, ResponseCall<?, ?> call) {
        this.pieces = pieces;
        this.sink = sink;
        this.call = call;
    }

    /** Asks for the next piece when there is memory for it. */
    void next() {
        Charge memory = call.responseMemory();
        memory.set(0);
        Runnable ask = () -> call.loop.later(() -> call.guarded(this::ask));
        if (memory.addOrWait(PIECE_BYTES, ask)) {
            ask.run();
        } else {
            timeout = call.loop.after(WAIT_MILLIS_MAX, () -> {
                call.end(call.noMemory());
                memory.close();
            });
        }
    }

    private void stopWaiting() {
        if (timeout != null) {
            timeout.cancel();
            timeout = null;
        }
    }

    private void ask() {
        stopWaiting();
        if (!closed) {
            pieces.next(this);
        }
    }

    @Override
    public void done(T piece) {
        call.loop.later(() -> call.guarded(() -> {
            if (!closed) {
                call.responseMemory().set(sink.add(piece));
                writing = true;
                ready();
            }
        }));
    }

    @Override
    public void failed(MemberException failure) {
        call.loop.later(() -> call.end(Statuses.of(failure)));
    }

    /** The connection takes more. */
    void ready() {
        if (!writing || closed) {
            return;
        }

        if (!sink.write()) {
            return;
        }
        if (pieces.finished()) {
            call.end(Status.OK);
        } else if (call.isReady()) {
            writing = false;
            next();
        }
    }

    void close() {
        stopWaiting();
        closed = true;
        pieces.close();
    }
}
