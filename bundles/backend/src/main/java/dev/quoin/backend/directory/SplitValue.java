package dev.quoin.backend.directory;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.CorruptRecordException;
import dev.quoin.api.backend.WriteBatch;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The records of one value that is stored in pieces. Integers are 4 bytes, big-endian; {@code name} is the bucket's name, a
 * zero byte and the key.
 *
 * <pre>
 * bucket        key                     value
 * its own       its own                 01 (the stub; any other value has a 4-byte checksum, so is longer)
 * quoin.local   ff 01 name              length of the value, number of pieces
 * quoin.local   ff 02 name index        one piece
 * </pre>
 *
 * The value's checksum is in its last piece and covers all of them.
 */
record SplitValue(ByteBuffer name) {
    private static final byte RESERVED = (byte) 0xff;
    private static final byte HEADER = 1;
    private static final byte PIECE = 2;
    private static final int PREFIX_BYTES = 2;
    private static final int HEADER_BYTES = 2 * Integer.BYTES;

    static SplitValue of(Bucket bucket, byte[] key) {
        byte[] bucketName = bucket.nameBytes();
        ByteBuffer name = ByteBuffer.allocate(bucketName.length + 1 + key.length);
        return new SplitValue(name.put(bucketName).put((byte) 0).put(key).flip());
    }

    static byte[] stub() {
        return new byte[] {1};
    }

    static boolean isStub(int valueBytes) {
        return valueBytes == 1;
    }

    /** The keys of {@link Bucket#LOCAL} from this one on are headers and pieces. */
    static byte[] firstReservedKey() {
        return new byte[] {RESERVED, HEADER};
    }

    /** All split values in an engine's state, with their numbers of pieces. */
    static Map<SplitValue, Integer> all(BackendSnapshot state) throws BackendException {
        Map<SplitValue, Integer> all = new HashMap<>();
        try (BackendSnapshot.Cursor headers =
                state.scan(Bucket.LOCAL, firstReservedKey(), new byte[] {RESERVED, PIECE})) {
            while (headers.next()) {
                byte[] name = Arrays.copyOfRange(headers.key(), PREFIX_BYTES, headers.key().length);
                all.put(
                        new SplitValue(ByteBuffer.wrap(name)),
                        header(headers.value()).getInt(Integer.BYTES));
            }
        }
        return all;
    }

    /** Returns the number of pieces. */
    int write(WriteBatch.Visitor out, byte[] value, int pieceBytes) throws BackendException {
        int pieces = 0;
        for (int at = 0; at < value.length; pieces++) {
            int end = at + Math.min(pieceBytes, value.length - at);
            out.put(Bucket.LOCAL, pieceKey(pieces), Arrays.copyOfRange(value, at, end));
            at = end;
        }
        ByteBuffer header =
                ByteBuffer.allocate(HEADER_BYTES).putInt(value.length).putInt(pieces);
        out.put(Bucket.LOCAL, key(HEADER, 0).array(), header.array());
        return pieces;
    }

    void delete(WriteBatch.Visitor out, int pieces) throws BackendException {
        out.delete(Bucket.LOCAL, key(HEADER, 0).array());
        for (int i = 0; i < pieces; i++) {
            out.delete(Bucket.LOCAL, pieceKey(i));
        }
    }

    int length(BackendSnapshot state) throws BackendException {
        return header(state.get(Bucket.LOCAL, key(HEADER, 0).array())).getInt(0);
    }

    byte[] read(BackendSnapshot state) throws BackendException {
        ByteBuffer header = header(state.get(Bucket.LOCAL, key(HEADER, 0).array()));
        int length = header.getInt();
        int pieces = header.getInt();
        byte[] first = piece(state, 0);
        // Before allocating: the header has no checksum of its own.
        if (length > (long) pieces * first.length || length <= (pieces - 1L) * first.length) {
            throw corrupt();
        }
        ByteBuffer value = ByteBuffer.allocate(length);
        for (int i = 0; i < pieces; i++) {
            byte[] piece = i == 0 ? first : piece(state, i);
            if (piece.length > value.remaining()) {
                throw corrupt();
            }
            value.put(piece);
        }
        return value.array();
    }

    private byte[] piece(BackendSnapshot state, int index) throws BackendException {
        byte[] piece = state.get(Bucket.LOCAL, pieceKey(index));
        if (piece == null) {
            throw corrupt();
        }
        return piece;
    }

    private static ByteBuffer header(byte @Nullable [] stored) throws CorruptRecordException {
        if (stored == null || stored.length != HEADER_BYTES) {
            throw corrupt();
        }
        ByteBuffer header = ByteBuffer.wrap(stored);
        if (header.getInt(Integer.BYTES) < 1 || header.getInt(0) < header.getInt(Integer.BYTES)) {
            throw corrupt();
        }
        return header;
    }

    private byte[] pieceKey(int index) {
        return key(PIECE, Integer.BYTES).putInt(index).array();
    }

    private ByteBuffer key(byte kind, int suffixBytes) {
        return ByteBuffer.allocate(PREFIX_BYTES + name.remaining() + suffixBytes)
                .put(RESERVED)
                .put(kind)
                .put(name.duplicate());
    }

    private static CorruptRecordException corrupt() {
        return new CorruptRecordException(Bucket.LOCAL, "the pieces of a large value are corrupt; rebuild the store");
    }
}
