package dev.quoin.server.read;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import dev.quoin.api.server.Pieces;
import dev.quoin.server.fixture.FutureReply;
import java.util.ArrayList;
import java.util.List;

/** Delivers answers on the calling thread. */
public final class Responses {
    private static final Readers HERE = (reply, work) -> work.run();

    private Responses() {}

    /** The response as a reply gets it that has memory. */
    public static <T extends MessageLite> T whole(LazyResponse answer, Class<T> type) {
        FutureReply<T> reply = new FutureReply<>();
        new Delivery<>(answer, type, reply, HERE, Delivery.Observer.NONE).run();
        return reply.join();
    }

    /** The response as a reply gets it that has none; also one that is small enough to need none. */
    public static <T extends MessageLite> T inPieces(LazyResponse answer, Class<T> type, Parser<T> parser)
            throws Exception {
        List<Listing> listings = new ArrayList<>();
        answer.listings(listings);
        ReadBudget budget = new ReadBudget(new FutureReply<T>());
        for (Listing listing : listings) {
            while (!listing.measure(budget)) {
                budget.beginSlice();
            }
            listing.forget();
        }
        ByteString all = ByteString.EMPTY;
        try (Pieces<ByteString> pieces = new EncodedPieces(answer, HERE, 0)) {
            while (!pieces.finished()) {
                FutureReply<ByteString> piece = new FutureReply<>();
                pieces.next(piece);
                all = all.concat(piece.join());
            }
        }
        assertThat((long) all.size()).isEqualTo(answer.size());
        return type.cast(parser.parseFrom(all));
    }
}
