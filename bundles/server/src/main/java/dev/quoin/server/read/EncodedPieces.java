package dev.quoin.server.read;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.Reply;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The second pass over a {@link LazyResponse} whose size is known: its protobuf encoding, a piece at a time. */
final class EncodedPieces implements Pieces<ByteString> {
    /** A piece ends with the key-value that takes it beyond this. */
    private static final Threshold PIECE_BYTES = Threshold.bytes("response-piece", 256 << 10);

    private final LazyResponse answer;
    private final Readers readers;
    private final long decodedBytes;
    private final ArrayDeque<LazyResponse.Segment> segments;
    private Listing.@Nullable Pass pass;
    private int field;

    /** Key-values of the current listing that are still to be encoded. */
    private long left;

    private volatile long bytesLeft;

    EncodedPieces(LazyResponse answer, Readers readers, long decodedBytes) {
        this.decodedBytes = decodedBytes;
        this.answer = answer;
        this.readers = readers;
        List<LazyResponse.Segment> all = new ArrayList<>();
        answer.segments(all);
        this.segments = new ArrayDeque<>(all);
        this.bytesLeft = answer.size();
    }

    @Override
    public void next(Reply<ByteString> piece) {
        readers.read(piece, () -> {
            ByteString bytes;
            try {
                bytes = encode();
            } catch (CompactedException | IOException | RuntimeException e) {
                piece.failed(ReadFailures.of(e));
                return;
            }
            piece.done(bytes);
        });
    }

    private ByteString encode() throws CompactedException, IOException {
        // A rope of arrays of the exact sizes: each value is copied once.
        ByteString bytes = ByteString.EMPTY;
        while (bytes.size() < PIECE_BYTES.get() && (left > 0 || !segments.isEmpty())) {
            if (left > 0) {
                bytes = bytes.concat(keyValues(Objects.requireNonNull(pass), PIECE_BYTES.get() - bytes.size()));
                continue;
            }
            LazyResponse.Segment segment = segments.remove();
            bytes = bytes.concat(segment.bytes());
            Listing listing = segment.listing();
            if (listing != null) {
                pass = listing.again();
                field = listing.field();
                left = listing.listed();
            }
        }
        long remaining = bytesLeft - bytes.size();
        if (remaining < 0 || (remaining > 0 && left == 0 && segments.isEmpty())) {
            throw new IllegalStateException("a response differs from its measured length by " + remaining + " bytes");
        }
        bytesLeft = remaining;
        return bytes;
    }

    private ByteString keyValues(Listing.Pass from, int bytesWanted) throws CompactedException, IOException {
        List<KeyValue> read = new ArrayList<>();
        int size = 0;
        for (; left > 0 && size < bytesWanted; left--) {
            KeyValue keyValue = from.next();
            read.add(keyValue);
            size += CodedOutputStream.computeMessageSize(field, keyValue);
        }
        byte[] bytes = new byte[size];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        for (KeyValue keyValue : read) {
            out.writeMessage(field, keyValue);
        }
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    @Override
    public boolean finished() {
        return bytesLeft == 0;
    }

    @Override
    public long decodedBytes() {
        return decodedBytes;
    }

    @Override
    public void close() {
        answer.close();
    }
}
