package dev.quoin.server.integrity;

import dev.quoin.api.env.Clock;
import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.api.mvcc.FutureRevisionException;
import dev.quoin.api.mvcc.KvHash;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.mvcc.RunningHash;
import dev.quoin.server.integrity.PeerHashes.PeerHash;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.proposal.Workers;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares HashKV with one other member, once after each start and each installed snapshot. The running hashes of
 * {@link ReplicaComparison} do not cover the values that were stored by then, so only this finds a wrong one whose checksum is
 * valid.
 *
 * <p>etcd members are not asked, because they do not write while they compute the hash. A comparison that fails or finds a
 * difference is repeated with backoff, and after a difference at once when the other member has restarted.
 */
public final class HistoryComparison {

    private static final Logger LOG = LoggerFactory.getLogger(HistoryComparison.class);

    private static final Duration PAUSE_MIN = Duration.ofMillis(ReplicaComparison.INTERVAL_MILLIS);

    private static final Duration PAUSE_MAX = Duration.ofMinutes(30);

    private final Supplier<MvccStore> store;
    private final PeerHashes peers;
    private final Workers workers;
    private final CheckRounds rounds = new CheckRounds("failed to hash the local history for comparison");

    // Touched only by rounds.
    private final Backoff backoff;
    private long begun;
    private long asked;
    private long askedBegun;
    private boolean settled;

    private volatile boolean differs;

    public HistoryComparison(Supplier<MvccStore> store, PeerHashes peers, Workers workers, Clock clock) {
        this.store = store;
        this.peers = peers;
        this.workers = workers;
        this.backoff = new Backoff(clock, PAUSE_MIN, PAUSE_MAX);
    }

    /** Whether the last member that was asked has another history. Any thread. */
    boolean differs() {
        return differs;
    }

    /**
     * Starts a comparison if one is due. Called after each round of {@link ReplicaComparison}; does not block.
     *
     * @param own this member's running hash
     * @param others the running hashes of the Quoin members that answered, by id; not empty
     */
    void consider(RunningHash own, SortedMap<Long, RunningHash> others) {

        // Asks the member with the next higher id, which spreads the load when all members start together.
        SortedMap<Long, RunningHash> above = others.tailMap(peers.self());
        Map.Entry<Long, RunningHash> next =
                (above.isEmpty() ? others : above).entrySet().iterator().next();
        rounds.start(() -> due(own, next.getKey(), next.getValue().since())
                ? compare(own.revision(), next.getKey())
                : CheckRounds.DONE);
    }

    private boolean due(RunningHash own, long next, long nextBegun) {
        boolean otherBeganAgain = differs && next == asked && nextBegun != askedBegun;
        if (own.since() != begun || otherBeganAgain) {
            begun = own.since();
            settled = false;
            backoff.reset();
        }
        boolean nothingLives = own.liveHigh() == 0 && own.liveLow() == 0;
        if (settled || nothingLives || !backoff.due()) {
            return false;
        }
        asked = next;
        askedBegun = nextBegun;
        return true;
    }

    private CompletableFuture<Void> compare(long revision, long member) {
        return workers.compute(() -> hash(revision))
                .thenCompose(own -> peers.ask(member, revision)
                        .thenAccept(answer -> answer.ifPresent(other -> conclude(own, other))));
    }

    private KvHash hash(long revision) throws IOException {
        try {
            return store.get().hashKv(revision);
        } catch (CompactedException | FutureRevisionException e) {
            throw new CancellationException("a later round compares a newer revision");
        }
    }

    private void conclude(KvHash own, PeerHash other) {
        if (own.compactRevision() == other.compactRevision()) {
            differs = own.hash() != other.hash();
            settled = !differs;
            (differs ? LOG.atError() : LOG.atInfo())
                    .addKeyValue("revision", own.hashRevision())
                    .addKeyValue("remote-peer-id", MemberIds.hex(other.memberId()))
                    .log(differs ? "history differs from another member's" : "history matches another member's");
        }
    }
}
