package dev.quoin.endpoint.connection;

import dev.quoin.api.memory.Account;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;

/**
 * What the connections of one kind of listener may hold, and for how long.
 *
 * @param bodyBytesMax largest request body that is read whole, and largest WebSocket message
 * @param stallMillis how long a request or a response may make no progress
 * @param idleMillis how long an HTTP connection may stay open without a request
 * @param kind the kind of memory charge that the connections open
 */
public record TransferLimits(
        int bodyBytesMax,
        long stallMillis,
        long idleMillis,
        MemoryBudget budget,
        Charge.Kind kind,
        Spool spool,
        ListenerMeters meters,
        Drain drain,
        HostDelays delays) {
    /** While the memory budget is short, a transfer must move this many bytes to reset its stall timer. */
    public static final int PROGRESS_BYTES_MIN = 64 << 10;

    /** The stall time-out while the budget is short. */
    public static final long SHORT_STALL_MILLIS = 5_000;

    private static final AttributeKey<Account> ACCOUNT = AttributeKey.valueOf("quoin-memory-account");
    private static final long CLIENT_STALL_MILLIS = 60_000;
    private static final long CLIENT_IDLE_MILLIS = 300_000;

    /** etcd's read and write time-outs between members. */
    private static final long PEER_MILLIS = 5_000;

    /** Peers send batches of entries and, without a stream, whole messages. */
    private static final int PEER_BODY_BYTES_MAX = 64 << 20;

    /** The limits of the client and metrics listeners. */
    public static TransferLimits clients(int bodyBytesMax, MemoryBudget budget) {
        return new TransferLimits(
                bodyBytesMax,
                CLIENT_STALL_MILLIS,
                CLIENT_IDLE_MILLIS,
                budget,
                Charge.Kind.REQUEST,
                Spool.none(budget),
                ListenerMeters.NONE,
                new Drain(),
                new HostDelays());
    }

    public static TransferLimits peers(MemoryBudget budget) {
        return new TransferLimits(
                PEER_BODY_BYTES_MAX,
                PEER_MILLIS,
                PEER_MILLIS,
                budget,
                Charge.Kind.PEER,
                Spool.none(budget),
                ListenerMeters.NONE,
                new Drain(),
                new HostDelays());
    }

    public TransferLimits with(Spool other) {
        return new TransferLimits(bodyBytesMax, stallMillis, idleMillis, budget, kind, other, meters, drain, delays);
    }

    public TransferLimits with(ListenerMeters other) {
        return new TransferLimits(bodyBytesMax, stallMillis, idleMillis, budget, kind, spool, other, drain, delays);
    }

    /** The memory account of a connection, opened on first use. Call on the connection's event loop. */
    public Account account(Channel channel) {
        Account account = channel.attr(ACCOUNT).get();
        if (account == null) {
            account = budget.account();
            channel.attr(ACCOUNT).set(account);
        }
        return account;
    }

    /** Opens a charge on a connection's account. Call on the connection's event loop. */
    public Charge charge(Channel channel) {
        return account(channel).open(kind);
    }

    public long currentStallMillis() {
        return budget.isShort() ? Math.min(stallMillis, SHORT_STALL_MILLIS) : stallMillis;
    }

    /**
     * Whether a second in which a full socket took nothing is left out of the short time-out. Linux reports room only when a third of
     * a send buffer of up to 4 MiB is free, so a client that reads 50 kB/s seems to stall for half a minute. It gets the ordinary
     * time-out, unless other responses need its memory.
     *
     * @param excusedSeconds the seconds of this stall that have been left out already
     */
    public boolean excusesFullSocket(int excusedSeconds) {
        return excusedSeconds * 1_000L < stallMillis - currentStallMillis() && !budget.hasWaitingResponses();
    }

    /** The HTTP/2 window of a stream: what a client can send of a request that is not being read. */
    public int windowBytes() {
        return (int) Math.max(64 << 10, Math.min(budget.limit() / 1024, 1 << 20));
    }

    /** The HTTP/2 window of a connection: what a client can send before it learns that its streams' windows are narrowed. */
    int connectionWindowBytes() {
        return 8 * windowBytes();
    }

    /** The most streams that a connection may have open. Clients queue further calls on their own side. */
    public int streamsMax() {
        return (int) Math.min(Integer.MAX_VALUE, budget.limit() / (7 << 10));
    }
}
