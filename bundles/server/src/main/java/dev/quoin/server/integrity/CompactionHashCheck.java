package dev.quoin.server.integrity;

import dev.quoin.api.mvcc.KvHash;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.server.integrity.PeerHashes.PeerHash;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.raft.RaftLoop;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * etcd's compaction hash check, from 3.5 on. The leader compares the hash of each compaction with the other members', newest
 * first, until it finds a mismatch or a compaction on which all members agree.
 */
public final class CompactionHashCheck implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(CompactionHashCheck.class);

    private static final long UNKNOWN_MEMBER = 0;

    private final Supplier<MvccStore> store;
    private final PeerHashes peers;
    private final RaftLoop loop;
    private final boolean namesMembers;
    private final LongConsumer alarm;
    private final CheckRounds rounds = new CheckRounds("failed to check compaction hashes");
    private volatile long agreedUpTo;

    /**
     * @param namesMembers whether the alarm names the members outside the majority, as from 3.6 on
     * @param alarm raises CORRUPT for a member, or for 0 if the corrupt member is unknown
     */
    public CompactionHashCheck(
            Supplier<MvccStore> store, PeerHashes peers, RaftLoop loop, boolean namesMembers, LongConsumer alarm) {
        this.store = store;
        this.peers = peers;
        this.loop = loop;
        this.namesMembers = namesMembers;
        this.alarm = alarm;
    }

    /** Starts a round if this member leads. Does not block. */
    @Override
    public void run() {
        if (loop.leading() && peers.others() > 0) {
            rounds.start(() -> check(unchecked(), 0)
                    .thenAccept(checked -> LOG.atInfo()
                            .addKeyValue("number-of-hashes-checked", checked)
                            .log("finished compaction hash check")));
        }
    }

    private List<KvHash> unchecked() {
        return store.get().compactionHashes().stream()
                .filter(hash -> hash.hashRevision() > agreedUpTo)
                .toList();
    }

    /** Completes with the number of hashes that were checked. */
    private CompletableFuture<Integer> check(List<KvHash> hashes, int at) {
        if (at == hashes.size()) {
            return CompletableFuture.completedFuture(at);
        }
        KvHash own = hashes.get(at);
        return peers.ask(own.hashRevision())
                .thenCompose(answers ->
                        conclude(own, answers) ? CompletableFuture.completedFuture(at + 1) : check(hashes, at + 1));
    }

    /** Acts on the answers for one compaction; false if the next older one must be checked too. */
    private boolean conclude(KvHash own, List<PeerHash> answers) {
        CompactionVerdict verdict = CompactionVerdict.of(peers.self(), own, answers, peers.others());
        if (verdict.differ()) {
            LOG.atError()
                    .addKeyValue("leader-revision", own.hashRevision())
                    .addKeyValue("leader-compact-revision", own.compactRevision())
                    .addKeyValue("leader-hash", Integer.toUnsignedString(own.hash()))
                    .addKeyValue(
                            "wrong-member-ids",
                            verdict.wrong().stream().map(MemberIds::hex).toList())
                    .log("Detected compaction hash mismatch");
            if (!namesMembers || verdict.wrong().isEmpty()) {
                alarm.accept(UNKNOWN_MEMBER);
            } else {
                verdict.wrong().forEach(alarm::accept);
            }
            return true;
        }
        if (verdict.complete()) {
            LOG.atInfo().addKeyValue("revision", own.hashRevision()).log("successfully checked hash on whole cluster");
            agreedUpTo = Math.max(agreedUpTo, own.hashRevision());
            return true;
        }
        LOG.atWarn()
                .addKeyValue("number-of-peers-checked", answers.size())
                .addKeyValue("revision", own.hashRevision())
                .log("skipped revision in compaction hash check; was not able to check all peers");
        return false;
    }
}
