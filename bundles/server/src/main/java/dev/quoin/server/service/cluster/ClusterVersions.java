package dev.quoin.server.service.cluster;

import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MemberVersions;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.membership.Version;
import dev.quoin.server.raft.RaftLoop;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's version monitor. It raises the cluster version to the lowest version of all members, lowers it during a
 * downgrade, and ends the downgrade when all members run the target version. It changes nothing while a member is
 * unreachable, except that a new cluster starts at 3.0.0, and may {@linkplain #decideWithQuorum leave that early}.
 */
public final class ClusterVersions {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterVersions.class);

    private final long self;
    private final Membership membership;
    private final MemberVersions versions;
    private final RaftLoop loop;
    private final Proposer proposer;
    private final Predicate<Version> allowed;
    private final AtomicBoolean deciding = new AtomicBoolean();
    private final AtomicBoolean decidingEarly = new AtomicBoolean();
    private final AtomicBoolean checking = new AtomicBoolean();

    /** Each method runs {@code done} when its proposal has succeeded or failed. */
    public interface Proposer {
        void proposeVersion(Version version, Runnable done);

        void proposeEndOfDowngrade(Runnable done);
    }

    /** @param allowed whether the replicated state permits a cluster version */
    public ClusterVersions(
            long self,
            Membership membership,
            MemberVersions versions,
            RaftLoop loop,
            Proposer proposer,
            Predicate<Version> allowed) {
        this.self = self;
        this.membership = membership;
        this.versions = versions;
        this.loop = loop;
        this.proposer = proposer;
        this.allowed = allowed;
    }

    /** Proposes a new cluster version if one is due. Called every few seconds and when a term begins; does not block. */
    public void monitor() {
        withVersions(deciding, (all, done) -> {
            Optional<Version> decided = decide(
                            all,
                            membership.clusterVersion(),
                            membership.versions().downgradeTarget())
                    .filter(allowed);
            decided.ifPresent(version -> proposer.proposeVersion(version, done));
            return decided.isPresent();
        });
    }

    /**
     * Gives a cluster at 3.0.0 the lowest version of the members that answer, if they include a quorum. A founder of a lower version that
     * starts later stops when it reads that entry, so it applies none of those that follow. Any member may call this, because the leader may
     * be etcd. It does not block.
     *
     * @param connected whether this member has a connection to another. One that has none, and has never served, is not waited for
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the caller tries again
    public void decideWithQuorum(LongPredicate connected) {
        if (!isAtInitialVersion() || !decidingEarly.compareAndSet(false, true)) {
            return;
        }
        Version own = membership.versions().own().version();
        List<ClusterMember> present = membership.members().stream()
                .filter(member -> !member.clientUrls().isEmpty() || connected.test(member.id()))
                .toList();
        versions.ofOthers(present, self, own).whenComplete((answers, failure) -> {
            Optional<Version> decided = failure == null && isAtInitialVersion()
                    ? lowestOfQuorum(answers, own).filter(allowed)
                    : Optional.empty();
            decided.ifPresentOrElse(
                    version -> proposer.proposeVersion(version, () -> decidingEarly.set(false)),
                    () -> decidingEarly.set(false));
        });
    }

    /** Before the leader has set 3.0.0, its entry might follow ours, and undo it. */
    private boolean isAtInitialVersion() {
        return membership.clusterVersion().equals(Version.LOWEST.toString());
    }

    private Optional<Version> lowestOfQuorum(Map<Long, Version> others, Version own) {
        List<ClusterMember> voters = membership.voters();
        long known = voters.stream()
                .filter(voter -> voter.id() == self || others.containsKey(voter.id()))
                .count();
        return 2 * known > voters.size()
                ? Stream.concat(Stream.of(own), others.values().stream())
                        .min(Comparator.naturalOrder())
                        .map(Version::cluster)
                : Optional.empty();
    }

    /** Ends a downgrade that is complete. Called every {@code --downgrade-check-time}; does not block. */
    public void monitorDowngrade() {
        if (membership.versions().downgradeTarget().isEmpty()) {
            return;
        }
        withVersions(checking, (all, done) -> {
            boolean complete = membership
                    .versions()
                    .downgradeTarget()
                    .filter(target -> allAt(all, target) && target.toString().equals(membership.clusterVersion()))
                    .isPresent();
            if (complete) {
                proposer.proposeEndOfDowngrade(done);
            }
            return complete;
        });
    }

    /**
     * On the leader, asks the members for their versions and runs {@code step}, unless {@code busy} is still set.
     *
     * @param step returns whether it has proposed something, and runs its second argument afterwards
     */
    @SuppressWarnings("FutureReturnValueIgnored") // a member that does not answer yields an empty list
    private void withVersions(AtomicBoolean busy, BiPredicate<List<Version>, Runnable> step) {
        if (!loop.leading() || !busy.compareAndSet(false, true)) {
            return;
        }
        CompletableFuture.completedFuture(membership)
                .thenCompose(known -> versions.all(
                        known.members(), self, known.versions().own().version()))
                .thenApply(all -> loop.leading() && step.test(all, () -> busy.set(false)))
                .whenComplete((proposed, failure) -> {
                    if (failure != null) {
                        LOG.atWarn().setCause(failure).log("failed to check the cluster version; will retry");
                    }
                    if (failure != null || !proposed) {
                        busy.set(false);
                    }
                });
    }

    /**
     * The version to propose, or empty to leave it.
     *
     * @param all the versions of all members; empty if one of them is unknown
     */
    static Optional<Version> decide(List<Version> all, String current, Optional<Version> downgradeTarget) {
        Optional<Version> now = Version.parse(current);
        if (all.isEmpty()) {
            return now.isEmpty() ? Optional.of(Version.LOWEST) : Optional.empty();
        }
        if (now.isPresent() && downgradeTarget.isPresent()) {
            return downgradeTarget.filter(
                    target -> target.nextMinor().equals(now.get()) && (!target.loweredLast() || allAt(all, target)));
        }
        Version lowest = Collections.min(all).cluster();
        return now.isEmpty() || now.get().below(lowest) ? Optional.of(lowest) : Optional.empty();
    }

    private static boolean allAt(List<Version> all, Version target) {
        return !all.isEmpty() && all.stream().map(Version::cluster).allMatch(target::equals);
    }
}
