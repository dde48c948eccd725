package dev.quoin.server.read;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.api.mvcc.FutureRevisionException;
import dev.quoin.api.mvcc.KeyRange;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.Reply;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RangeStreamResponse;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The chunks of a {@code RangeStream}. All are read at the revision of the first. As in etcd nothing is pinned between two of
 * them, so that a compaction beyond that revision ends the stream.
 */
public final class RangeChunks implements Pieces<RangeStreamResponse> {
    /** Keys in the first chunk, as in etcd. Each chunk may have twice as many as the one before. */
    private static final int FIRST_KEYS = 10;

    /** A chunk ends with the key-value that takes it beyond this. */
    static final Threshold CHUNK_BYTES = Threshold.bytes("range-chunk", 1 << 20);

    private final Supplier<MvccStore> store;
    private final Query query;
    private final @Nullable ByteString end;
    private final LongFunction<ResponseHeader> header;
    private final Readers readers;
    private final ReadRetries retries;
    private ByteString from;
    private long atRevision;
    private long headerRevision;
    private long keysMax = FIRST_KEYS;
    private long sent;
    private volatile boolean finished;

    /** @param end as {@link MvccStore#range} takes it */
    public RangeChunks(
            Supplier<MvccStore> store,
            Query query,
            @Nullable ByteString end,
            LongFunction<ResponseHeader> header,
            Readers readers,
            ReadRetries retries) {
        this.store = store;
        this.query = query;
        this.end = end;
        this.header = header;
        this.readers = readers;
        this.retries = retries;
        this.from = query.request().getKey();
        this.atRevision = query.request().getRevision();
    }

    @Override
    public void next(Reply<RangeStreamResponse> chunk) {
        readers.read(chunk, () -> {
            RangeResponse response;
            long sentBefore = sent;
            try (KeyRange range = store.get().openRange(from, end, atRevision)) {
                response = read(range);
            } catch (CompactedException | FutureRevisionException | BackendException | RuntimeException e) {
                sent = sentBefore;
                if (!retries.retried(e, chunk, () -> next(chunk))) {
                    chunk.failed(ReadFailures.of(e));
                }
                return;
            }
            chunk.done(
                    RangeStreamResponse.newBuilder().setRangeResponse(response).build());
        });
    }

    private RangeResponse read(KeyRange range) throws CompactedException, BackendException {
        if (headerRevision == 0) {
            headerRevision = range.revision();
            atRevision = atRevision <= 0 ? headerRevision : atRevision;
        }
        RangeResponse.Builder response = RangeResponse.newBuilder();
        if (query.request().getCountOnly()) {
            return last(response.setCount(range.count()));
        }
        long sentBefore = sent;
        long bytes = 0;
        KeyRange.Cursor cursor = range.cursor(query.content());
        for (KeyValue keyValue = cursor.next(); keyValue != null; keyValue = cursor.next()) {
            if (sent == query.limit()) {
                return last(response.setMore(true).setCount(sentBefore + range.count()));
            }
            if (sent - sentBefore == keysMax || bytes >= CHUNK_BYTES.get()) {
                from = ByteString.copyFrom(keyValue.getKey().asReadOnlyByteBuffer());
                keysMax = 2 * (sent - sentBefore);
                return response.build();
            }
            KeyValue shown = query.shown(keyValue);
            response.addKvs(shown);
            bytes += shown.getSerializedSize();
            sent++;
        }
        return last(response.setCount(sent));
    }

    private RangeResponse last(RangeResponse.Builder response) {
        finished = true;
        return response.setHeader(header.apply(headerRevision)).build();
    }

    @Override
    public boolean finished() {
        return finished;
    }

    @Override
    public void close() {}
}
