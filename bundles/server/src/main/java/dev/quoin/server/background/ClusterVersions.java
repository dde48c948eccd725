package dev.quoin.server.background;

import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.server.loop.RaftLoop;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MemberVersions;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.membership.Version;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Decides the cluster's version, on the leader only: the lowest version of all members, never lowered. While not all
 * members can be asked nothing is decided, but for the first time, when it is the lowest there is.
 */
public final class ClusterVersions {

    private final Version own;
    private final long self;
    private final Membership membership;
    private final MemberVersions versions;
    private final RaftLoop loop;
    private final Proposer proposer;
    private final AtomicBoolean deciding = new AtomicBoolean();

    /** Proposes a version, and runs {@code done} when that has come to its end, whatever it is. */
    @FunctionalInterface
    public interface Proposer {
        void propose(Version version, Runnable done);
    }

    public ClusterVersions(
            CompatibilityLevel level,
            long self,
            Membership membership,
            MemberVersions versions,
            RaftLoop loop,
            Proposer proposer) {
        this.own = Version.parse(level.announced()).orElseThrow();
        this.self = self;
        this.membership = membership;
        this.versions = versions;
        this.loop = loop;
        this.proposer = proposer;
    }

    /**
     * Asks the members, and proposes what follows; nothing while the last decision is on its way. Called every few seconds and
     * when a term begins; does not block.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // no answer is an answer too
    public void monitor() {
        if (!loop.leading() || !deciding.compareAndSet(false, true)) {
            return;
        }
        List<ClusterMember> others = membership.members().stream()
                .filter(member -> member.id() != self)
                .toList();
        versions.lowest(others, own).whenComplete((lowest, failure) -> {
            Optional<Version> decided = lowest == null || !loop.leading()
                    ? Optional.empty()
                    : decide(lowest.map(Version::cluster), membership.clusterVersion());
            decided.ifPresentOrElse(
                    version -> proposer.propose(version, () -> deciding.set(false)), () -> deciding.set(false));
        });
    }

    /** The version to propose, or empty to leave it. */
    public static Optional<Version> decide(Optional<Version> lowest, String current) {
        Optional<Version> now = Version.parse(current);
        if (now.isEmpty()) {
            return Optional.of(lowest.orElse(Version.LOWEST));
        }
        return lowest.filter(version -> now.get().below(version));
    }
}
