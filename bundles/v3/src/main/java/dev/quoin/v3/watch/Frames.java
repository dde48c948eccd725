package dev.quoin.v3.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.quoin.api.mvcc.EventPieces;
import dev.quoin.api.mvcc.WatchEvents;
import dev.quoin.api.server.Member;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Makes frames for the streams of one event loop. The last header is kept: a batch that goes to many watchers has one
 * header.
 */
final class Frames {

    private static final byte[] NO_EVENTS = {};
    private static final int WATCH_ID = 2;
    private static final int FRAGMENT = 7;

    /** Tag and value of a true boolean with a field number below 16. */
    private static final int BOOL_BYTES = 2;

    private @Nullable WatchEvents lastEvents;
    private byte[] lastHeader = NO_EVENTS;

    /** A response that is not about events. */
    static Frame of(WatchResponse response) {
        return new Frame(response.toByteArray(), NO_EVENTS);
    }

    /**
     * Returns one response with the events of one or more batches. Its header has the member's IDs and term, and the
     * revision of the last batch.
     */
    Frame of(long watchId, List<WatchEvents> batches, Member member) {
        return new Frame(head(header(last(batches), member), watchId, false), encoded(batches));
    }

    /** Returns one response for a very large batch, or one for each of its pieces if the watcher accepts fragments. */
    List<LazyFrame> lazy(long watchId, EventPieces batch, Member member, boolean fragments) {
        byte[] header = header(batch, member);
        // The cache of the header must not keep so large a batch in memory.
        lastEvents = null;
        int count = batch.pieceCount();
        int step = fragments ? 1 : count;
        List<LazyFrame> frames = new ArrayList<>();
        for (int from = 0; from < count; from += step) {
            ByteString head = ByteString.copyFrom(head(header, watchId, from + step < count));
            frames.add(new LazyFrame(head, batch, from, from + step));
        }
        return frames;
    }

    private static WatchEvents last(List<WatchEvents> batches) {
        return batches.get(batches.size() - 1);
    }

    /**
     * Returns the encoded events. The array of a single batch is shared between watchers; several batches are copied into a
     * new one.
     */
    private static byte[] encoded(List<WatchEvents> batches) {
        if (batches.size() == 1) {
            return batches.get(0).encoded();
        }
        int size = 0;
        for (WatchEvents batch : batches) {
            size += batch.encoded().length;
        }
        ByteBuffer all = ByteBuffer.allocate(size);
        for (WatchEvents batch : batches) {
            all.put(batch.encoded());
        }
        return all.array();
    }

    /**
     * Returns the response for these batches in fragments that are each smaller than {@code bytesMax}, unless a single event
     * is larger. All but the last have the {@code fragment} flag.
     */
    List<Frame> pieces(long watchId, List<WatchEvents> batches, Member member, int bytesMax) {
        byte[] header = header(last(batches), member);
        byte[] head = head(header, watchId, false);
        byte[] events = encoded(batches);
        if (head.length + events.length < bytesMax) {
            return List.of(new Frame(head, events));
        }
        byte[] fragmentHead = head(header, watchId, true);
        List<Frame> pieces = new ArrayList<>();
        CodedInputStream in = CodedInputStream.newInstance(events);
        int from = 0;
        try {
            while (!in.isAtEnd()) {
                int start = in.getTotalBytesRead();
                in.skipField(in.readTag());
                if (start > from && fragmentHead.length + in.getTotalBytesRead() - from >= bytesMax) {
                    pieces.add(new Frame(fragmentHead, events, from, start));
                    from = start;
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the member's encoding of events is damaged", e);
        }
        pieces.add(new Frame(head, events, from, events.length));
        return pieces;
    }

    /**
     * Returns the encoded header for a batch, and caches it for the next watcher. If the term changes meanwhile, the earlier
     * term is still valid for that batch.
     */
    private byte[] header(WatchEvents events, Member member) {
        if (events != lastEvents) {
            ResponseHeader header =
                    member.header().toBuilder().setRevision(events.revision()).build();
            lastHeader = WatchResponse.newBuilder().setHeader(header).build().toByteArray();
            lastEvents = events;
        }
        return lastHeader;
    }

    private static byte[] head(byte[] header, long watchId, boolean fragment) {
        int size = header.length
                + (watchId == 0 ? 0 : CodedOutputStream.computeInt64Size(WATCH_ID, watchId))
                + (fragment ? BOOL_BYTES : 0);
        byte[] head = new byte[size];
        CodedOutputStream out = CodedOutputStream.newInstance(head);
        try {
            out.writeRawBytes(header);
            if (watchId != 0) {
                out.writeInt64(WATCH_ID, watchId);
            }
            if (fragment) {
                out.writeBool(FRAGMENT, true);
            }
            out.checkNoSpaceLeft();
        } catch (IOException e) {
            throw new UncheckedIOException("an array of the computed size was too small", e);
        }
        return head;
    }
}
