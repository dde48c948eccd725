package dev.quoin.server.integrity;

import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.api.mvcc.FutureRevisionException;
import dev.quoin.api.mvcc.KvHash;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.server.integrity.PeerHashes.PeerHash;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.proposal.ReadIndexes;
import dev.quoin.server.proposal.Workers;
import dev.quoin.server.raft.RaftLoop;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * etcd's corruption check, which compares HashKV with the other members: once before this member serves, and periodically on
 * the leader. Two hashes are comparable only if both members have compacted to the same revision.
 */
public final class CorruptionCheck implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(CorruptionCheck.class);

    private static final long NO_MEMBER = 0;

    private final Supplier<MvccStore> store;
    private final PeerHashes peers;
    private final RaftLoop loop;
    private final ReadIndexes reads;
    private final Workers workers;
    private final LongConsumer alarm;
    private final CheckRounds rounds = new CheckRounds("failed to check hash KV");

    /** @param alarm raises CORRUPT for the first member that differs, which need not be the corrupt one */
    public CorruptionCheck(
            Supplier<MvccStore> store,
            PeerHashes peers,
            RaftLoop loop,
            ReadIndexes reads,
            Workers workers,
            LongConsumer alarm) {
        this.store = store;
        this.peers = peers;
        this.loop = loop;
        this.reads = reads;
        this.workers = workers;
        this.alarm = alarm;
    }

    /** The initial check: whether this member's hash equals that of every comparable member that answers. Blocks. */
    public boolean agrees() throws IOException {
        LOG.info("starting initial corruption check");
        KvHash own = newest();
        int mismatches = 0;
        for (PeerHash peer : peers.ask(own.currentRevision()).join()) {
            if (peer.hash() == own.hash()) {
                continue;
            }
            boolean comparable = peer.compactRevision() == own.compactRevision();
            mismatches += comparable ? 1 : 0;
            LOG.atWarn()
                    .addKeyValue("local-member-revision", own.currentRevision())
                    .addKeyValue("local-member-compact-revision", own.compactRevision())
                    .addKeyValue("local-member-hash", Integer.toUnsignedString(own.hash()))
                    .addKeyValue("remote-peer-id", MemberIds.hex(peer.memberId()))
                    .addKeyValue("remote-peer-revision", peer.revision())
                    .addKeyValue("remote-peer-compact-revision", peer.compactRevision())
                    .addKeyValue("remote-peer-hash", Integer.toUnsignedString(peer.hash()))
                    .log(
                            comparable
                                    ? "found different hash values from remote peer"
                                    : "found different compact revision values from remote peer");
        }
        if (mismatches == 0) {
            LOG.info("initial corruption checking passed; no corruption");
        }
        return mismatches == 0;
    }

    /** Starts a round of the periodic check if this member leads. Does not block. */
    @Override
    public void run() {
        if (loop.leading()) {
            rounds.start(() -> workers.compute(this::newest).thenCompose(this::compareWithPeers));
        }
    }

    /** Hashes again after a read index, so that this member has applied all that a follower may have reported. */
    private CompletableFuture<Void> compareWithPeers(KvHash before) {
        return peers.ask(before.currentRevision())
                .thenCompose(hashes -> readIndex()
                        .thenCompose(confirmed -> workers.compute(this::newest))
                        .thenAccept(after -> compare(before, after, hashes)));
    }

    private CompletableFuture<Boolean> readIndex() {
        CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
        reads.whenLinearizable(failure -> {
            if (failure == null) {
                confirmed.complete(true);
            } else {
                confirmed.completeExceptionally(failure);
            }
        });
        return confirmed;
    }

    private void compare(KvHash before, KvHash after, List<PeerHash> hashes) {
        long differs = agreesWithItself(before, after) ? NO_MEMBER : peers.self();
        for (PeerHash peer : hashes) {
            if (!agrees(before, after, peer) && differs == NO_MEMBER) {
                differs = peer.memberId();
            }
        }
        LOG.atInfo().addKeyValue("number-of-peers-checked", hashes.size()).log("finished peer corruption check");
        if (differs != NO_MEMBER) {
            alarm.accept(differs);
        }
    }

    private static boolean agreesWithItself(KvHash before, KvHash after) {
        boolean same = after.currentRevision() == before.currentRevision()
                && after.compactRevision() == before.compactRevision();
        if (same && after.hash() != before.hash()) {
            LOG.atWarn()
                    .addKeyValue("revision", before.currentRevision())
                    .addKeyValue("hash-1", Integer.toUnsignedString(before.hash()))
                    .addKeyValue("hash-2", Integer.toUnsignedString(after.hash()))
                    .log("found hash mismatch");
            return false;
        }
        return true;
    }

    /** A follower must not be ahead of {@code after}, and must have the hash of {@code before} if it is comparable. */
    private static boolean agrees(KvHash before, KvHash after, PeerHash peer) {
        String what = "";
        if (peer.revision() > after.currentRevision()) {
            what = "revision from follower must be less than or equal to leader's";
        } else if (peer.compactRevision() > after.compactRevision()) {
            what = "compact revision from follower must be less than or equal to leader's";
        } else if (peer.compactRevision() == before.compactRevision() && peer.hash() != before.hash()) {
            what = "same compact revision then hashes must match";
        }
        if (!what.isEmpty()) {
            LOG.atWarn()
                    .addKeyValue("leader-revision", after.currentRevision())
                    .addKeyValue("leader-compact-revision", after.compactRevision())
                    .addKeyValue("leader-hash", Integer.toUnsignedString(before.hash()))
                    .addKeyValue("follower-revision", peer.revision())
                    .addKeyValue("follower-compact-revision", peer.compactRevision())
                    .addKeyValue("follower-hash", Integer.toUnsignedString(peer.hash()))
                    .addKeyValue("follower-peer-id", MemberIds.hex(peer.memberId()))
                    .log(what);
        }
        return what.isEmpty();
    }

    private KvHash newest() throws IOException {
        try {
            return store.get().hashKv(0);
        } catch (CompactedException | FutureRevisionException e) {
            throw new IllegalStateException("the newest revision can always be hashed", e);
        }
    }
}
