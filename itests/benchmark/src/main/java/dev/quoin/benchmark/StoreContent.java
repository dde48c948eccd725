package dev.quoin.benchmark;

import com.google.protobuf.ByteString;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import io.grpc.MethodDescriptor;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;

/** The keys of a large store, named as Kubernetes names its objects, with random values. */
final class StoreContent {
    static final ByteString FROM = ByteString.copyFromUtf8("/registry/");
    static final ByteString TO = ByteString.copyFromUtf8("/registry0");

    private static final MethodDescriptor<byte[], Integer> TXN = Connections.counted(KVGrpc.getTxnMethod());
    private static final MethodDescriptor<byte[], Integer> RANGE = Connections.counted(KVGrpc.getRangeMethod());
    private static final int NOISE_BYTES = 16 << 20;

    /** Odd, so that multiplying by it gives each number another name. */
    private static final long SCATTER = 0x9e3779b97f4a7c15L;

    private final long keys;
    private final int meanBytes;
    private final ByteString noise;

    /** A value has between a half and one and a half times {@code meanBytes}. */
    StoreContent(long keys, int meanBytes) {
        this.keys = keys;
        this.meanBytes = meanBytes;
        byte[] bytes = new byte[NOISE_BYTES + 2 * meanBytes];
        new SplittableRandom(1).nextBytes(bytes);
        this.noise = ByteString.copyFrom(bytes);
    }

    long keys() {
        return keys;
    }

    /** Small values are written a hundred at a time, so that millions of them take minutes. */
    private int keysPerCreation() {
        return meanBytes < 1_000 ? 100 : 1;
    }

    /** How many of {@link #creations} write every key once. */
    long creationCount() {
        return (keys + keysPerCreation() - 1) / keysPerCreation();
    }

    Load.RequestSource creations() {
        return number -> txn(number * keysPerCreation(), Math.min(keys, (number + 1) * keysPerCreation()));
    }

    Load.RequestSource updates() {
        return number -> {
            long key = anyKey();
            return txn(key, key + 1);
        };
    }

    Load.RequestSource gets() {
        return number -> new Load.Request(
                RANGE, RangeRequest.newBuilder().setKey(key(anyKey())).build().toByteArray(), meanBytes / 2);
    }

    PutRequest update() {
        return put(anyKey());
    }

    private Load.Request txn(long first, long end) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (long key = first; key < end; key++) {
            txn.addSuccess(RequestOp.newBuilder().setRequestPut(put(key)));
        }
        return new Load.Request(TXN, txn.build().toByteArray(), 0);
    }

    private PutRequest put(long number) {
        int from = ThreadLocalRandom.current().nextInt(NOISE_BYTES);
        int length = meanBytes / 2 + ThreadLocalRandom.current().nextInt(meanBytes + 1);
        return PutRequest.newBuilder()
                .setKey(key(number))
                .setValue(noise.substring(from, from + length))
                .build();
    }

    private long anyKey() {
        return ThreadLocalRandom.current().nextLong(keys);
    }

    /** A key has 40 bytes. Consecutive numbers lie far apart in the order of keys. */
    private static ByteString key(long number) {
        return ByteString.copyFromUtf8("/registry/pods/team-" + (100 + number % 200) + "/"
                + HexFormat.of().toHexDigits(number * SCATTER));
    }
}
