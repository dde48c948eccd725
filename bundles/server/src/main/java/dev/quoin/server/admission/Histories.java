package dev.quoin.server.admission;

import dev.quoin.server.membership.Fork;
import dev.quoin.server.membership.Removal;
import dev.quoin.server.membership.WriteCounters;
import java.util.Optional;

/**
 * Says how the data of two members is related.
 *
 * <p>A history is superseded only by one that has all of its writes. Two members must never give way to each other, although each sees the
 * other's state late, and may run release 1.4.0. So histories that began from the same data are ordered by facts that never change back.
 */
final class Histories {

    enum Relation {
        /** The other process is this one, or has no data. */
        NONE,
        /** They are two members of one cluster, of which one may have been removed. */
        SAME,
        /** They are two processes of one member. */
        COPY,
        /** The other history has all writes of this one, and prevails. */
        SUPERSEDED,
        /** This history has all writes of the other one, and prevails. */
        SUPERSEDES,
        /** Each may have writes that the other lacks, so a person must choose. */
        DIFFERENT;

        boolean isApart() {
            return this != NONE && this != SAME;
        }
    }

    private Histories() {}

    /** The {@link PeerState#removal} of each state must be that of the other member. */
    static Relation relate(PeerState own, PeerState other) {
        if (!other.hasData() || own.isSameProcessAs(other)) {
            return Relation.NONE;
        } else if (isCopy(own, other)) {
            return Relation.COPY;
        } else if (!haveParted(own, other) && !denies(own, other) && !denies(other, own)) {
            return Relation.SAME;
        } else if (prevails(other, own)) {
            return Relation.SUPERSEDED;
        }
        return prevails(own, other) ? Relation.SUPERSEDES : Relation.DIFFERENT;
    }

    /** Restores repeat their IDs, so equal IDs alone do not make a copy. */
    private static boolean isCopy(PeerState own, PeerState other) {
        boolean shareAnotherMember = own.members().stream()
                .anyMatch(
                        each -> each.id() != own.id() && other.member(each.id()).isPresent());
        return other.runs(own.clusterId(), own.id())
                && own.forkFrom(other).isEmpty()
                && other.forkFrom(own).isEmpty()
                && (shareAnotherMember || own.name().equals(other.name()));
    }

    /** Returns whether the IDs and records of two processes with data show two histories. A third member can tell this too. */
    static boolean haveParted(PeerState one, PeerState other) {
        boolean shareNoMember =
                one.members().stream().noneMatch(each -> other.member(each.id()).isPresent());
        return !one.isSameProcessAs(other)
                && (one.clusterId() != other.clusterId()
                        || one.id() == other.id()
                        || one.hasLeftBehind(other)
                        || other.hasLeftBehind(one)
                        || (one.forkFrom(other).isPresent()
                                && other.forkFrom(one).isPresent())
                        || (one.admits() && other.admits() && shareNoMember));
    }

    /** Finds histories that have no record of their fork: {@code judge} knows something that cannot be true of {@code other}. */
    private static boolean denies(PeerState judge, PeerState other) {
        if (!judge.isCaughtUp()) {
            return false;
        } else if (judge.removal() != Removal.NONE) {
            // A quorum that removes a member has all that this member has applied, and that member does not go on
            // leading.
            boolean isNewer = judge.details().isReported() && judge.revision() < other.revision();
            return other.member(other.id()).isPresent() && (isNewer || other.leads());
        }
        // A leader knows every ID that its history has had. Of two others, the one that is further ahead knows the
        // other.
        return !knows(judge, other) && (judge.leads() || (other.isCaughtUp() && !knows(other, judge)));
    }

    private static boolean knows(PeerState one, PeerState other) {
        return one.removal() != Removal.NONE || one.member(other.id()).isPresent();
    }

    private static boolean prevails(PeerState winner, PeerState loser) {
        // One overlooked entry in a copied list must not empty another environment.
        String url = loser.listed().get(loser.name());
        if (url == null || !url.equals(winner.listed().get(loser.name()))) {
            return false;
        }
        Fork won = winner.forkFrom(loser).orElse(null);
        Fork lost = loser.forkFrom(winner).orElse(null);
        WriteCounters writes = loser.details().writes();
        if (lost == null) {
            return won != null && forcePrevails(winner, won, loser);
        } else if (!writes.equals(lost.writes())) {
            return false;
        } else if (won == null) {
            // The loser was forced, but those that it left behind have a quorum.
            return lost.leftBehind().contains(winner.id())
                    && winner.leader() != 0
                    && winner.revision() >= loser.revision();
        } else if (!lost.isSiblingOf(won) || !won.writes().isAtLeast(writes)) {
            return false;
        } else if (!writes.isAtLeast(winner.details().writes())) {
            return true;
        }
        int size = loser.listed().size();
        boolean hasMajority = 2 * winner.members().size() > size;
        return hasMajority == 2 * loser.members().size() > size ? won.id() < lost.id() : hasMajority;
    }

    /** A quorum that serves has gone on, even without a write: its clients renew leases that have expired on the forced member. */
    private static boolean forcePrevails(PeerState forced, Fork force, PeerState left) {
        PeerState.Details details = left.details();
        boolean hasNothingNewer = force.writes().isAtLeast(details.writes())
                && (details.appliedAll() || !details.logIsAfter(force.logTerm(), force.logIndex()));
        return force.leftBehind().contains(left.id())
                && hasNothingNewer
                && (left.leader() == 0 || (tookWrites(forced, force) && !left.hasServed()));
    }

    private static boolean tookWrites(PeerState member, Fork fork) {
        return !fork.writes().isAtLeast(member.details().writes());
    }

    /**
     * Returns whether a superseded member may give way now. The winner must run, and the loser must know all its own writes. A forced member
     * without writes stops admitting before it gives way itself, so those that it left behind follow it only while it admits.
     */
    static boolean mayGiveWay(PeerState loser, PeerState winner) {
        Optional<Fork> won = winner.forkFrom(loser);
        boolean isCertain = loser.forkFrom(winner).isPresent()
                ? loser.details().appliedAll()
                : winner.admits()
                        || won.filter(force -> tookWrites(winner, force)).isPresent();
        return winner.leader() != 0 && winner.isCaughtUp() && isCertain;
    }
}
