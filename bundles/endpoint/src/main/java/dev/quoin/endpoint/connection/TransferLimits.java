package dev.quoin.endpoint.connection;

/**
 * What the connections of one kind of listener may hold, and for how long.
 *
 * @param bodyBytesMax largest request body that is read whole, and largest WebSocket message
 * @param stallMillis how long a request or a response may make no progress
 * @param idleMillis how long an HTTP connection may stay open without a request
 * @param requests for requests that are being received
 * @param responses for HTTP responses that the clients have not read
 */
public record TransferLimits(
        int bodyBytesMax, long stallMillis, long idleMillis, ByteBudget requests, ByteBudget responses) {

    private static final long CLIENT_STALL_MILLIS = 60_000;
    private static final long CLIENT_IDLE_MILLIS = 300_000;
    /** The stall time-out while a budget is scarce. */
    private static final long SCARCE_STALL_MILLIS = 5_000;
    /** etcd's read and write time-outs between members. */
    private static final long PEER_MILLIS = 5_000;
    /** Peers send batches of entries and, without a stream, whole messages. */
    private static final int PEER_BODY_BYTES_MAX = 64 << 20;

    /** For clients and for metrics, in a heap of the given size. */
    public static TransferLimits clients(int bodyBytesMax, long heapBytes) {
        return new TransferLimits(
                bodyBytesMax,
                CLIENT_STALL_MILLIS,
                CLIENT_IDLE_MILLIS,
                new ByteBudget(heapBytes / 8),
                new ByteBudget(heapBytes / 4));
    }

    /** The same for gRPC, whose requests have a budget of their own because they wait in direct memory. */
    public TransferLimits forGrpc(long heapBytes) {
        return new TransferLimits(bodyBytesMax, stallMillis, idleMillis, new ByteBudget(heapBytes / 4), responses);
    }

    /** For other members. */
    public static TransferLimits peers(long heapBytes) {
        return new TransferLimits(
                PEER_BODY_BYTES_MAX,
                PEER_MILLIS,
                PEER_MILLIS,
                new ByteBudget(heapBytes / 4),
                new ByteBudget(heapBytes / 4));
    }

    /** The stall time-out that holds now for a holder of bytes of this budget. */
    public long stallMillis(ByteBudget budget) {
        return budget.scarce() ? Math.min(stallMillis, SCARCE_STALL_MILLIS) : stallMillis;
    }
}
