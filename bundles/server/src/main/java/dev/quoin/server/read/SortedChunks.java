package dev.quoin.server.read;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.api.mvcc.KeyRange;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.Reply;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RangeStreamResponse;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.mvccpb.KeyValue;

/**
 * The chunks of a {@code RangeStream} with a sort target, which add up to the response of {@code Range}. etcd sorts each chunk
 * alone, and so repeats or skips keys from the second on. The range stays pinned until this is closed.
 */
public final class SortedChunks implements Pieces<RangeStreamResponse> {
    private final KeyRange range;
    private final Query query;
    private final ResponseHeader header;
    private final Readers readers;
    private final Ranking ranking;
    private int sent;
    private volatile boolean finished;

    /** Takes ownership of {@code range}. */
    public SortedChunks(KeyRange range, Query query, ResponseHeader header, Readers readers) {
        this.range = range;
        this.query = query;
        this.header = header;
        this.readers = readers;
        this.ranking = new Ranking(range, query);
    }

    @Override
    public void next(Reply<RangeStreamResponse> chunk) {
        readers.read(chunk, () -> {
            RangeResponse response;
            try {
                response = ranking.advance(new ReadBudget(chunk)) ? read() : null;
            } catch (MemberException | CompactedException | BackendException | RuntimeException e) {
                chunk.failed(ReadFailures.of(e));
                return;
            }
            if (response == null) {
                next(chunk);
            } else {
                chunk.done(RangeStreamResponse.newBuilder()
                        .setRangeResponse(response)
                        .build());
            }
        });
    }

    private RangeResponse read() throws CompactedException, BackendException {
        RangeResponse.Builder response = RangeResponse.newBuilder();
        // A chunk is bounded by the bytes read, not by those sent: keys_only still reads the values.
        for (long bytes = 0; bytes < RangeChunks.CHUNK_BYTES.get(); sent++) {
            KeyValue keyValue = ranking.get(sent);
            if (keyValue == null) {
                response.setHeader(header).setCount(ranking.count()).setMore(ranking.more());
                finished = true;
                break;
            }
            response.addKvs(query.shown(keyValue));
            bytes += keyValue.getSerializedSize();
        }
        return response.build();
    }

    @Override
    public boolean finished() {
        return finished;
    }

    @Override
    public void close() {
        range.close();
        ranking.close();
    }
}
