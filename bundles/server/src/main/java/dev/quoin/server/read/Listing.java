package dev.quoin.server.read;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.api.mvcc.KeyRange;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.etcdserverpb.DeleteRangeResponse;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A response with the key-values of one range: that of a range, or of a write with {@code prev_kv}. One thread at a time. */
public final class Listing extends LazyResponse {
    /** The size of the response is estimated whenever this many more bytes have been kept. */
    private static final Threshold SAMPLE_BYTES = Threshold.bytes("size-sample", 128 << 10);

    private final KeyRange range;
    private final Query query;
    private final int field;
    private final @Nullable Ranking ranking;
    private final List<KeyValue> kept = new ArrayList<>();

    /** The response without its key-values. */
    private MessageLite frame;

    private @Nullable Pass measuring;
    private long listed;
    private long listedBytes;
    private long sampledBytes;
    private long count = -1;

    private Listing(KeyRange range, Query query, MessageLite frame, int field) {
        this.range = range;
        this.query = query;
        this.frame = frame;
        this.field = field;
        this.ranking = query.sorted() ? new Ranking(range, query) : null;
    }

    /** The answer to a range request. */
    public static Listing of(KeyRange range, Query query, ResponseHeader header) {
        return new Listing(
                range, query, RangeResponse.newBuilder().setHeader(header).build(), RangeResponse.KVS_FIELD_NUMBER);
    }

    /** The answer to a delete, with the deleted key-values. */
    public static Listing of(KeyRange previous, DeleteRangeResponse frame) {
        return new Listing(previous, Query.EVERYTHING, frame, DeleteRangeResponse.PREV_KVS_FIELD_NUMBER);
    }

    /** The answer to a put, with the key-value that it replaced. */
    public static Listing of(KeyRange previous, PutResponse frame) {
        return new Listing(previous, Query.EVERYTHING, frame, PutResponse.PREV_KV_FIELD_NUMBER);
    }

    /**
     * Continues the first pass, which measures the response and keeps the key-values that the budget allows.
     *
     * @return false if the slice ended before the pass did
     */
    boolean measure(ReadBudget budget) throws MemberException, CompactedException, BackendException {
        if (query.request().getCountOnly()) {
            counted(range.count(), false);
            return true;
        }
        if (ranking != null && !ranking.advance(budget)) {
            return false;
        }
        Pass pass = measuring == null ? new Pass() : measuring;
        measuring = pass;
        boolean asStored =
                ranking == null && !query.filtered() && !query.request().getKeysOnly();
        while (!budget.sliceEnded()) {
            // A key-value that is not kept is read in the second pass, so only its size is needed now.
            boolean skips = asStored && !budget.keeping();
            KeyValue keyValue = skips ? null : pass.read();
            int size = skips ? pass.skip() : keyValue == null ? KeyRange.Cursor.END : keyValue.getSerializedSize();
            if (size == KeyRange.Cursor.END) {
                measured(pass, false);
                return true;
            }
            int bytes = CodedOutputStream.computeTagSize(field) + CodedOutputStream.computeUInt32SizeNoTag(size) + size;
            budget.read(bytes);
            if (keyValue != null && !query.passes(keyValue)) {
                continue;
            }
            if (listed == query.limit()) {
                measured(pass, true);
                return true;
            }
            listed++;
            listedBytes += bytes;
            if (budget.keep(bytes) && keyValue != null) {
                kept.add(keyValue);
                if (asStored && listedBytes - sampledBytes >= SAMPLE_BYTES.get()) {
                    sampledBytes = listedBytes;
                    budget.expect(listedBytes / listed * (Math.min(query.limit(), count()) - listed));
                }
            }
        }
        return false;
    }

    private long count() throws CompactedException {
        if (count < 0) {
            count = range.count();
        }
        return count;
    }

    private void measured(Pass pass, boolean more) throws CompactedException {
        measuring = null;
        if (ranking != null) {
            counted(ranking.count(), ranking.more());
        } else {
            counted(more ? count() : pass.seen, more);
        }
    }

    private void counted(long keys, boolean more) {
        if (frame instanceof RangeResponse response) {
            frame = response.toBuilder().setCount(keys).setMore(more).build();
        }
    }

    /** Drops the kept key-values, because the response is sent in pieces. */
    void forget() {
        kept.clear();
    }

    /** Number of key-values in the response, once it is measured. */
    long listed() {
        return listed;
    }

    int field() {
        return field;
    }

    /** Starts the second pass, of which {@link #listed} key-values belong to the response. */
    Pass again() {
        return new Pass();
    }

    @Override
    void listings(List<Listing> into) {
        into.add(this);
    }

    @Override
    MessageLite build() {
        if (frame instanceof RangeResponse response) {
            return response.toBuilder().addAllKvs(kept).build();
        }
        if (frame instanceof DeleteRangeResponse response) {
            return response.toBuilder().addAllPrevKvs(kept).build();
        }
        return kept.isEmpty()
                ? frame
                : ((PutResponse) frame).toBuilder().setPrevKv(kept.get(0)).build();
    }

    @Override
    long size() {
        return frame.getSerializedSize() + listedBytes;
    }

    @Override
    void segments(List<Segment> into) {
        into.add(new Segment(frame.toByteString(), this));
    }

    @Override
    public void close() {
        range.close();
        if (ranking != null) {
            ranking.close();
        }
    }

    /** The key-values in the order of the response. */
    final class Pass {
        private final KeyRange.Cursor cursor = range.cursor(query.content());
        private long seen;

        /** The next key-value, whether or not it passes the filters; null at the end. */
        private @Nullable KeyValue read() throws CompactedException, BackendException {
            KeyValue keyValue = ranking == null ? cursor.next() : ranking.get((int) seen);
            if (keyValue == null) {
                return null;
            }
            seen++;
            return query.shown(keyValue);
        }

        private int skip() throws CompactedException, BackendException {
            int size = cursor.skip();
            seen += size == KeyRange.Cursor.END ? 0 : 1;
            return size;
        }

        /** The next key-value that passes the filters; the first pass has shown that there is one. */
        KeyValue next() throws CompactedException, BackendException {
            for (KeyValue keyValue = read(); keyValue != null; keyValue = read()) {
                if (query.passes(keyValue)) {
                    return keyValue;
                }
            }
            throw new IllegalStateException("a pinned range is shorter than it was");
        }
    }
}
