package dev.quoin.benchmark;

import com.google.protobuf.ByteString;
import dev.quoin.benchmark.Load.Request;
import dev.quoin.benchmark.Load.RequestSource;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import io.grpc.MethodDescriptor;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;

/** The requests: keys of 8 bytes, and values of 256 random bytes unless another size is given. */
final class Requests {

    static final int VALUE_BYTES = 256;
    static final long KEYS = 100_000;

    private static final MethodDescriptor<byte[], Integer> PUT = Connections.counted(KVGrpc.getPutMethod());
    private static final MethodDescriptor<byte[], Integer> RANGE = Connections.counted(KVGrpc.getRangeMethod());
    private static final MethodDescriptor<byte[], Integer> TXN = Connections.counted(KVGrpc.getTxnMethod());

    private final ByteString value;
    private final long firstKey;
    private final long keySpace;

    Requests(long keySpace) {
        this(0, keySpace, VALUE_BYTES);
    }

    Requests(long firstKey, long keySpace, int valueBytes) {
        byte[] bytes = new byte[valueBytes];
        new SplittableRandom(1).nextBytes(bytes);
        this.value = ByteString.copyFrom(bytes);
        this.firstKey = firstKey;
        this.keySpace = keySpace;
    }

    long keys() {
        return keySpace;
    }

    /** Puts to keys all over the key space. */
    RequestSource puts() {
        return number -> put(key(spread(number)));
    }

    /** Puts to one key after the other. */
    RequestSource sequentialPuts() {
        AtomicLong sequence = new AtomicLong();
        return number -> put(key(sequence.getAndIncrement() % keySpace));
    }

    /** Transactions that each put so many keys, which follow one another. */
    RequestSource batches(int puts) {
        return number -> {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int i = 0; i < puts; i++) {
                txn.addSuccessBuilder()
                        .getRequestPutBuilder()
                        .setKey(key(number * puts + i))
                        .setValue(value);
            }
            return new Request(TXN, txn.build().toByteArray(), 0);
        };
    }

    /** Reads of one key each. */
    RequestSource ranges(boolean serializable) {
        return number ->
                range(RangeRequest.newBuilder().setKey(key(spread(number))).setSerializable(serializable), 0);
    }

    /** Linearizable reads of one key each, which must exist. Every run reads other keys, so that no cache has them. */
    RequestSource existing() {
        AtomicLong sequence = new AtomicLong();
        return number -> range(RangeRequest.newBuilder().setKey(key(spread(sequence.getAndIncrement()))), value.size());
    }

    /** Reads of the first keys at once, which must exist. */
    RequestSource lists(long keys) {
        return number -> range(RangeRequest.newBuilder().setKey(key(0)).setRangeEnd(key(keys)), keys * value.size());
    }

    /** Pages from all over the key space, each asked for as Kubernetes does: from a key to the end, with a limit. */
    RequestSource pages(int limit) {
        return number -> range(
                RangeRequest.newBuilder()
                        .setKey(key(spread(number) / limit * limit))
                        .setRangeEnd(key(keySpace))
                        .setLimit(limit),
                0);
    }

    private static Request range(RangeRequest.Builder request, long responseBytesMin) {
        return new Request(RANGE, request.build().toByteArray(), responseBytesMin);
    }

    /** Four reads to each write. */
    RequestSource mixed() {
        RequestSource puts = puts();
        RequestSource ranges = ranges(false);
        return number -> number % 5 == 0 ? puts.next(number) : ranges.next(number);
    }

    /** Puts that compare the version first. */
    RequestSource txns() {
        return number -> {
            ByteString key = key(spread(number));
            return new Request(
                    TXN,
                    TxnRequest.newBuilder()
                            .addCompare(Compare.newBuilder()
                                    .setKey(key)
                                    .setTarget(Compare.CompareTarget.VERSION)
                                    .setResult(Compare.CompareResult.GREATER)
                                    .setVersion(-1))
                            .addSuccess(RequestOp.newBuilder()
                                    .setRequestPut(
                                            PutRequest.newBuilder().setKey(key).setValue(value)))
                            .build()
                            .toByteArray(),
                    0);
        };
    }

    private Request put(ByteString key) {
        return new Request(
                PUT, PutRequest.newBuilder().setKey(key).setValue(value).build().toByteArray(), 0);
    }

    private long spread(long number) {
        long mixed = number * 0x9E3779B97F4A7C15L;
        return Long.remainderUnsigned(mixed ^ (mixed >>> 32), keySpace);
    }

    private ByteString key(long number) {
        return ByteString.copyFrom(
                ByteBuffer.allocate(Long.BYTES).putLong(firstKey + number).array());
    }
}
