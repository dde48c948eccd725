package dev.quoin.mvcc.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.mvcc.EventPieces;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.mvccpb.Event;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/**
 * The events of one revision in deflated pieces. The events of a large deletion differ only in the ends of their sorted keys, so
 * they shrink to a small part of their size.
 */
final class CompressedEvents implements EventPieces {

    /** The most bytes of one response before compression. */
    private static final long ENCODED_BYTES_MAX = 1 << 30;

    private static final Threshold PIECE_BYTES_MAX = Threshold.bytes("event-piece", PIECE_BYTES);

    private final long revision;
    private final List<Piece> pieces;
    private final int count;
    private final long heapBytes;

    /** The first and the last event, which listeners look at while the hub is locked. */
    private final Event first;

    private final Event last;

    /** @param firstEvent the position of the piece's first event in the batch */
    private record Piece(ByteString deflated, int bytes, int firstEvent) {}

    private CompressedEvents(long revision, Builder built) {
        this.revision = revision;
        this.pieces = List.copyOf(built.pieces);
        this.count = built.count;
        this.first = built.first;
        this.last = built.last;
        this.heapBytes = built.heapBytes + first.getSerializedSize() + last.getSerializedSize();
    }

    /**
     * Reads the events of a revision that a watcher wants. Returns null if there are none, or if they exceed {@code bytesMax} even
     * when they are compressed.
     *
     * @param current the store's revision, for the header of the response
     */
    static @Nullable CompressedEvents read(History history, Watcher watcher, long revision, long current, long bytesMax)
            throws BackendException {
        Builder builder = new Builder();
        try {
            history.read(revision, revision, EventBatch.passing(event -> {
                if (builder.fits(bytesMax)
                        && watcher.filter.admits(event)
                        && watcher.range.contains(event.getKv().getKey())) {
                    builder.add(watcher.filterOfNext().previous() ? EventRun.withPrevious(event, history) : event);
                }
            }));
            builder.endPiece();
            return builder.count > 0 && builder.fits(bytesMax) ? new CompressedEvents(current, builder) : null;
        } finally {
            builder.deflater.end();
        }
    }

    @Override
    public long revision() {
        return revision;
    }

    @Override
    public int pieceCount() {
        return pieces.size();
    }

    @Override
    public int pieceBytes(int index) {
        return pieces.get(index).bytes;
    }

    @Override
    public long heapBytes() {
        return heapBytes;
    }

    @Override
    public byte[] piece(int index) {
        byte[] bytes = new byte[pieceBytes(index)];
        Inflater inflater = new Inflater();
        try {
            inflater.setInput(pieces.get(index).deflated.asReadOnlyByteBuffer());
            if (inflater.inflate(bytes) != bytes.length) {
                throw new DataFormatException("the piece ends early");
            }
            return bytes;
        } catch (DataFormatException e) {
            throw new IllegalStateException("cannot inflate events that this process has deflated", e);
        } finally {
            inflater.end();
        }
    }

    @Override
    public byte[] encoded() {
        ByteBuffer all =
                ByteBuffer.allocate(pieces.stream().mapToInt(Piece::bytes).sum());
        for (int i = 0; i < pieces.size(); i++) {
            all.put(piece(i));
        }
        return all.array();
    }

    @Override
    public List<Event> events() {
        return new Events();
    }

    private static List<Event> parse(byte[] piece) {
        List<Event> events = new ArrayList<>();
        CodedInputStream in = CodedInputStream.newInstance(piece);
        try {
            while (in.readTag() != 0) {
                events.add(Event.parseFrom(in.readBytes()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot parse events that this process has encoded", e);
        }
        return events;
    }

    /** A view that keeps one piece parsed. */
    private final class Events extends AbstractList<Event> {
        private List<Event> parsed = List.of();
        private int offset;

        @Override
        public synchronized Event get(int index) {
            if (Objects.checkIndex(index, count) == 0 || index == count - 1) {
                return index == 0 ? first : last;
            }
            if (index < offset || index >= offset + parsed.size()) {
                int at = pieces.size() - 1;
                while (pieces.get(at).firstEvent > index) {
                    at--;
                }
                parsed = parse(piece(at));
                offset = pieces.get(at).firstEvent;
            }
            return parsed.get(index - offset);
        }

        @Override
        public int size() {
            return count;
        }
    }

    private static final class Builder {
        private final Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        private final List<Piece> pieces = new ArrayList<>();
        private final List<Event> open = new ArrayList<>();
        private Event first = Event.getDefaultInstance();
        private Event last = first;
        private int openBytes;
        private int count;
        private long encodedBytes;
        private long heapBytes;

        boolean fits(long bytesMax) {
            return heapBytes <= bytesMax && encodedBytes <= ENCODED_BYTES_MAX;
        }

        void add(Event event) {
            int bytes = CodedOutputStream.computeMessageSize(WatchResponse.EVENTS_FIELD_NUMBER, event);
            if (openBytes + bytes > PIECE_BYTES_MAX.get()) {
                endPiece();
            }
            open.add(event);
            openBytes += bytes;
            first = count == 0 ? event : first;
            last = event;
            count++;
        }

        void endPiece() {
            if (openBytes == 0) {
                return;
            }
            ByteString.Output deflated = ByteString.newOutput();
            try (DeflaterOutputStream out = new DeflaterOutputStream(deflated, deflater)) {
                CodedOutputStream fields = CodedOutputStream.newInstance(out);
                for (Event event : open) {
                    fields.writeMessage(WatchResponse.EVENTS_FIELD_NUMBER, event);
                }
                fields.flush();
            } catch (IOException e) {
                throw new UncheckedIOException("writing to memory does not fail", e);
            }
            deflater.reset();
            pieces.add(new Piece(deflated.toByteString(), openBytes, count - open.size()));
            heapBytes += deflated.size();
            encodedBytes += openBytes;
            open.clear();
            openBytes = 0;
        }
    }
}
