package dev.quoin.simulation;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.Reply;
import java.util.function.Consumer;

/**
 * Receives a response whole or in pieces, and ignores a failure.
 *
 * @param grantsMemory whether the member may build a large response whole
 */
record PieceReply<T>(Tally tally, Parser<T> parser, boolean grantsMemory, Consumer<T> receiver) implements Reply<T> {
    @Override
    public boolean reserve(long bytes) {
        return grantsMemory || bytes == 0;
    }

    @Override
    public void done(T response) {
        receiver.accept(response);
    }

    @Override
    public void failed(MemberException failure) {}

    @Override
    public void doneInPieces(int bytes, Pieces<ByteString> pieces) {
        tally.count(Fault.RESPONSE_IN_PIECES);
        pieces.next(new Reply<>() {
            private ByteString received = ByteString.EMPTY;

            @Override
            public void done(ByteString piece) {
                received = received.concat(piece);
                if (pieces.finished()) {
                    pieces.close();
                    receiver.accept(parse(received, bytes));
                } else {
                    pieces.next(this);
                }
            }

            @Override
            public void failed(MemberException failure) {
                pieces.close();
            }
        });
    }

    private T parse(ByteString received, int announced) {
        if (received.size() != announced) {
            throw Violation.WRONG_RESPONSE.found(received.size() + " bytes arrived instead of " + announced);
        }
        try {
            return parser.parseFrom(received);
        } catch (InvalidProtocolBufferException e) {
            throw Violation.WRONG_RESPONSE.found("the pieces are not a message: " + e);
        }
    }
}
