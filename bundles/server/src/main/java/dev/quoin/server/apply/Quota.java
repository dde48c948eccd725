package dev.quoin.server.apply;

import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Checks a write against the database's quota, with etcd's estimates of its size. Any thread. */
public final class Quota {

    /** What etcd takes when the quota is given as 0: 2 GiB. */
    public static final long DEFAULT_BYTES = 2L << 30;

    private static final long KEY_VALUE_OVERHEAD_BYTES = 256;
    private static final long LEASE_COST_BYTES = 64;

    private volatile long maxBytes;
    private volatile @Nullable LongSupplier counted;
    private final BooleanSupplier countsNested;
    private final LongSupplier sizeBytes;
    private final @Nullable HeapLimit heapLimit;

    /**
     * @param configuredBytes 0 for the default, negative for no quota
     * @param countsNested whether the puts of nested transactions are charged, as in etcd from 3.5 on (3.5.33, 3.6.14)
     * @param sizeBytes size of the database now
     */
    public Quota(long configuredBytes, BooleanSupplier countsNested, LongSupplier sizeBytes) {
        this(configuredBytes, countsNested, sizeBytes, null);
    }

    /** @param heapLimit null for none; it applies even without a quota */
    public Quota(
            long configuredBytes, BooleanSupplier countsNested, LongSupplier sizeBytes, @Nullable HeapLimit heapLimit) {
        this.heapLimit = heapLimit;
        this.countsNested = countsNested;
        this.sizeBytes = sizeBytes;
        this.maxBytes = inForce(configuredBytes);
    }

    /** Changes the quota. An alarm that was raised before stays until it is disarmed. */
    public void configure(long configuredBytes) {
        maxBytes = inForce(configuredBytes);
    }

    /** Checks writes against another size, or with null against the usual one again. {@link #usedShare} stays as it is. */
    void countInstead(@Nullable LongSupplier size) {
        counted = size;
    }

    /** The quota in force in bytes, negative for none. */
    public long maxBytes() {
        return maxBytes;
    }

    /** Returns the share of the quota that is used, or 0 if there is no quota. */
    public double usedShare() {
        long most = maxBytes;
        return most < 0 ? 0 : (double) sizeBytes.getAsLong() / most;
    }

    /** The limit for replicated state on the heap, or null for none. */
    public @Nullable HeapLimit heapLimit() {
        return heapLimit;
    }

    /** See {@link HeapLimit#makeRoomForAnotherIndex}. */
    public void makeRoomForAnotherIndex() {
        if (heapLimit != null) {
            heapLimit.makeRoomForAnotherIndex();
        }
    }

    /** The limit that deletions have to be checked against now, or null if each of them fits. */
    public @Nullable HeapLimit deletionLimit() {
        return heapLimit == null || heapLimit.coversEveryDeletion() ? null : heapLimit;
    }

    public boolean admits(PutRequest request) {
        return admits(cost(request));
    }

    public boolean admits(TxnRequest request) {
        return admits(cost(request));
    }

    public boolean admitsLease() {
        return admits(LEASE_COST_BYTES);
    }

    /** The estimated bytes of a transaction: those of its larger branch. */
    public long cost(TxnRequest request) {
        return Math.max(cost(request.getSuccessList()), cost(request.getFailureList()));
    }

    private static long inForce(long configuredBytes) {
        return configuredBytes == 0 ? DEFAULT_BYTES : configuredBytes;
    }

    private boolean admits(long costBytes) {
        long most = maxBytes;
        LongSupplier size = Objects.requireNonNullElse(counted, sizeBytes);
        return costBytes == 0 || most < 0 || size.getAsLong() + costBytes < most;
    }

    private static long cost(PutRequest request) {
        return KEY_VALUE_OVERHEAD_BYTES
                + request.getKey().size()
                + request.getValue().size();
    }

    private long cost(List<RequestOp> ops) {
        long sum = 0;
        for (RequestOp op : ops) {
            if (op.hasRequestPut()) {
                sum += cost(op.getRequestPut());
            } else if (op.hasRequestTxn() && countsNested.getAsBoolean()) {
                sum += cost(op.getRequestTxn());
            }
        }
        return sum;
    }
}
