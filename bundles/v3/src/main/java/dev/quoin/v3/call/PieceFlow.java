package dev.quoin.v3.call;

import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.Reply;
import dev.quoin.calls.member.Statuses;
import io.grpc.Status;

/**
 * Moves pieces from the member to the connection: waits for memory, asks for one piece, writes it, and waits until
 * the connection has taken it. On the call's event loop, but for the methods of {@link Reply}.
 *
 * <p>A response above 4 MiB, or a sixteenth of the budget, is sent in this way, up to 2 GiB. A range that is sorted,
 * filtered or {@code keys_only} is read twice for that, and is therefore built whole up to 32 MiB. A Go client reports
 * any failure between two pieces as {@code unexpected EOF}. Its {@code Range} is therefore reset if the member becomes
 * unavailable, and etcd's client then repeats the call.
 */
final class PieceFlow<T> implements Reply<T> {
    /** Bytes that may wait in the transport when the next piece is asked for. */
    static final Threshold READY_BYTES = Threshold.bytes("unsent-response", 128 << 10);

    /**
     * Memory reserved for a piece until its size is known. Most pieces need a quarter of this, but a large value is not
     * split and may need more.
     */
    private static final int PIECE_BYTES = 1 << 20;

    /** Receives the pieces of a response and writes them to the call. */
    interface Sink<T> {
        /** Takes a piece, and returns its size. */
        int add(T piece);

        /** Writes while the call is ready, and returns whether all added pieces have been written. */
        boolean write();

        /** Returns whether the client retries only if the stream is reset, instead of being ended with {@code UNAVAILABLE}. */
        default boolean retriesOnlyAfterReset() {
            return false;
        }

        /** The most bytes that the next piece can have. */
        default long bytesLeft() {
            return Long.MAX_VALUE;
        }

        /**
         * Returns the bytes to charge for the whole response if the sink keeps all pieces until the last arrives, and
         * otherwise 0.
         */
        default long keptBytes() {
            return 0;
        }
    }

    private final Pieces<T> pieces;
    private final Sink<T> sink;
    private final ResponseCall<?, ?> call;
    private boolean writing;
    private boolean closed;

    PieceFlow(Pieces<T> pieces, Sink<T> sink, ResponseCall<?, ?> call) {
        this.pieces = pieces;
        this.sink = sink;
        this.call = call;
    }

    /** Asks for the next piece when there is memory for it. The call's deadline is the only limit of the wait. */
    void next() {
        if (sink.keptBytes() == 0) {
            call.whenCharged(Math.min(PIECE_BYTES, sink.bytesLeft()), this::ask);
        } else if (call.responseMemory().bytes() < sink.keptBytes()) {
            call.whenCharged(sink.keptBytes(), this::ask);
        } else {
            ask();
        }
    }

    private void ask() {
        if (!closed) {
            pieces.next(this);
        }
    }

    @Override
    public void done(T piece) {
        call.loop.later(() -> call.guarded(() -> {
            if (!closed) {
                call.responseMemory().set(Math.max(sink.add(piece), sink.keptBytes()));
                writing = true;
                ready();
            }
        }));
    }

    @Override
    public void failed(MemberException failure) {
        Status status = Statuses.of(failure);
        call.loop.later(() -> {
            if (!closed && status.getCode() == Status.Code.UNAVAILABLE && sink.retriesOnlyAfterReset()) {
                call.reset(status);
            } else {
                call.end(status);
            }
        });
    }

    /** Continues to write. It is called when a piece has arrived or the connection accepts data again. */
    void ready() {
        if (!writing || closed) {
            return;
        }

        if (!sink.write()) {
            return;
        }
        if (pieces.finished()) {
            call.end(Status.OK);
        } else if (call.isReady() || sink.keptBytes() > 0) {
            writing = false;
            next();
        }
    }

    void close() {
        closed = true;
        pieces.close();
    }
}
