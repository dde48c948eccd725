package dev.quoin.server.integrity;

import dev.quoin.api.env.Clock;
import dev.quoin.api.mvcc.KvHash;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.server.integrity.PeerHashes.PeerHash;
import dev.quoin.server.proposal.Workers;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Fences this member if a majority of the voters have the same HashKV at a revision, and this member has another. Further
 * entries cannot repair such a difference.
 */
public final class DivergenceCheck {

    /** Long pauses, because every member reads its whole history for this, and etcd members do not write meanwhile. */
    private static final Duration PAUSE_MIN = Duration.ofSeconds(30);

    private static final Duration PAUSE_MAX = Duration.ofMinutes(10);

    /** After this long without a difference the backoff is reset. It is longer than a round can take. */
    private static final long CALM_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** Two voters that differ have no majority. */
    private static final int VOTERS_MIN = 3;

    private final Supplier<MvccStore> store;
    private final PeerHashes peers;
    private final Workers workers;
    private final Clock clock;
    private final Fencing fencing;
    private final CheckRounds rounds = new CheckRounds("failed to hash the local history for the divergence check");

    // Touched only by rounds.
    private final Backoff backoff;
    private long consideredNanos;

    public DivergenceCheck(Supplier<MvccStore> store, PeerHashes peers, Workers workers, Clock clock, Fencing fencing) {
        this.store = store;
        this.peers = peers;
        this.workers = workers;
        this.clock = clock;
        this.fencing = fencing;
        this.backoff = new Backoff(clock, PAUSE_MIN, PAUSE_MAX);
    }

    /** See {@link Fencing#enforce}. */
    void enforce() {
        fencing.enforce();
    }

    /** Starts a round at a revision, unless the backoff delays it. Called while another member's key-values differ. */
    void consider(long revision) {
        if (!fencing.fenced() && peers.voters().size() >= VOTERS_MIN) {
            rounds.start(() -> due() ? compare(revision) : CheckRounds.DONE);
        }
    }

    private boolean due() {
        long now = clock.nanos();
        if (now - consideredNanos > CALM_NANOS) {
            backoff.reset();
        }
        consideredNanos = now;
        return backoff.due();
    }

    private CompletableFuture<Void> compare(long revision) {
        return workers.compute(() -> store.get().hashKv(revision))
                .thenCompose(own -> peers.ask(revision).thenAccept(answers -> {
                    if (majorityDiffers(own, answers, peers.voters())) {
                        fencing.fence("this member's data differs from the majority's at revision " + revision
                                + "; its hash is " + Integer.toUnsignedString(own.hash()));
                    }
                }));
    }

    /**
     * Whether more than half of the voters share a hash that differs from {@code own}, at the same compaction revision.
     * Learners are ignored, because they may have their data from the corrupt member.
     */
    static boolean majorityDiffers(KvHash own, List<PeerHash> answers, Set<Long> voters) {
        return answers.stream()
                .anyMatch(candidate -> candidate.hash() != own.hash()
                        && candidate.compactRevision() == own.compactRevision()
                        && 2 * supporters(candidate, answers, voters) > voters.size());
    }

    private static long supporters(PeerHash candidate, List<PeerHash> answers, Set<Long> voters) {
        return answers.stream()
                .filter(other -> voters.contains(other.memberId())
                        && other.hash() == candidate.hash()
                        && other.compactRevision() == candidate.compactRevision())
                .count();
    }
}
