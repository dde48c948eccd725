package dev.quoin.v2.v2v3;

import com.google.protobuf.ByteString;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.Reply;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.v2.http.ResponseMemory;
import dev.quoin.v2.store.KeyStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * Reads the values of a large listing in batches, at the listing's revision. The memory for one batch is taken in advance, so a
 * listing that has begun waits for no other.
 *
 * <p>A listing is large above 1 MiB. Its connection is closed if the revision is compacted meanwhile.
 */
final class ListedValues implements KeyStore.Values {
    /** A value is there as bytes, as text, in the encoder's buffer and as a piece of the response. */
    private static final int COPIES = 4;

    private static final int BATCH_BYTES_MIN = 128 << 10;
    private static final int BATCH_KEYS_MAX = 128;

    private final BiConsumer<TxnRequest, Reply<TxnResponse>> member;
    private final ResponseMemory memory;
    private final List<ByteString> keys;
    private final long revision;
    private long batchBytes;
    private int batchKeys = 1;
    private int read;

    /** @param listingBytes about the size of the listing with its values */
    ListedValues(
            BiConsumer<TxnRequest, Reply<TxnResponse>> member,
            ResponseMemory memory,
            List<ByteString> keys,
            long revision,
            long listingBytes) {
        this.member = member;
        this.memory = memory;
        this.keys = keys;
        this.revision = revision;
        this.batchBytes = Math.max(BATCH_BYTES_MIN, listingBytes / Math.max(1, keys.size()) / 4 * 5);
    }

    /** As {@link ResponseMemory#take}, for a batch. */
    boolean takeMemory() {
        return memory.take(COPIES * batchBytes);
    }

    @Override
    public boolean hasNext() {
        return read < keys.size();
    }

    @Override
    public CompletableFuture<List<String>> next() {
        Batch batch = new Batch();
        batch.send();
        return batch.values;
    }

    private final class Batch implements Reply<TxnResponse> {
        private final CompletableFuture<List<String>> values = new CompletableFuture<>();

        void send() {
            batchKeys = Math.min(batchKeys, keys.size() - read);
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (ByteString key : keys.subList(read, read + batchKeys)) {
                txn.addSuccess(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder()
                                .setKey(key)
                                .setRevision(revision)
                                .setSerializable(true)));
            }
            member.accept(txn.build(), this);
        }

        /** A single value cannot be split, so it may take more than was charged in advance. */
        @Override
        public boolean reserve(long bytes) {
            if (bytes > batchBytes && batchKeys == 1 && memory.extend(COPIES * (bytes - batchBytes))) {
                batchBytes = bytes;
            }
            return bytes <= batchBytes;
        }

        @Override
        public void doneInPieces(int bytes, Pieces<ByteString> pieces) {
            if (batchKeys == 1) {
                Reply.super.doneInPieces(bytes, pieces);
            } else {
                pieces.close();
                batchKeys /= 2;
                send();
            }
        }

        @Override
        public void done(TxnResponse response) {
            read += batchKeys;
            if (response.getSerializedSize() < batchBytes / 4) {
                batchKeys = Math.min(BATCH_KEYS_MAX, 2 * batchKeys);
            }
            values.complete(response.getResponsesList().stream()
                    .map(found -> found.getResponseRange().getKvs(0).getValue().toStringUtf8())
                    .toList());
        }

        @Override
        public void failed(MemberException failure) {
            values.completeExceptionally(failure);
        }
    }
}
