package dev.quoin.server.admission;

import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.Fork;
import dev.quoin.server.membership.Removal;
import dev.quoin.server.membership.WriteCounters;
import java.util.stream.Stream;

/**
 * Says how the data of two members is related.
 *
 * <p>A history is superseded only by one that has all of its writes. Two members must never give way to each other, although each sees the
 * other's state late. So histories that began from the same data are ordered by facts that never change back.
 */
final class Histories {

    enum Relation {
        /** The other process has no data. */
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
        DIFFERENT
    }

    private Histories() {}

    /** Relates this member to another process that it has asked. {@code removal} says whether this member has removed that one. */
    static Relation relate(PeerState own, Removal removal, PeerState other) {
        boolean knowsOther = removal != Removal.NONE || own.member(other.id()) != null;
        boolean isKnown = other.removal() != Removal.NONE || other.member(own.id()) != null;
        // A leader knows every ID that its history has had. Of two others, the one that is further ahead knows the
        // other.
        boolean areStrangers = (!knowsOther && own.isCaughtUp() && (own.leads() || (!isKnown && other.isCaughtUp())))
                || (!isKnown && other.isCaughtUp() && other.leads());
        boolean hasOutlivedRemoval = hasOutlived(other, own, removal) || hasOutlived(own, other, other.removal());
        if (!other.hasData()) {
            return Relation.NONE;
        } else if (isCopy(own, other)) {
            return Relation.COPY;
        } else if (!haveParted(own, other) && !areStrangers && !hasOutlivedRemoval) {
            return Relation.SAME;
        } else if (prevails(other, own)) {
            return Relation.SUPERSEDED;
        }
        return prevails(own, other) ? Relation.SUPERSEDES : Relation.DIFFERENT;
    }

    /** Restores repeat their IDs, so equal IDs alone do not make a copy. */
    private static boolean isCopy(PeerState own, PeerState other) {
        return other.runs(own.clusterId(), own.id())
                && own.forkFrom(other) == null
                && other.forkFrom(own) == null
                && (own.name().equals(other.name()) || sharedMembers(own, other).anyMatch(id -> id != own.id()));
    }

    /** Returns whether the IDs and records of two processes with data show two histories. A third member can tell this too. */
    static boolean haveParted(PeerState one, PeerState other) {
        return one.clusterId() != other.clusterId()
                || one.id() == other.id()
                || one.hasLeftBehind(other)
                || other.hasLeftBehind(one)
                || (one.forkFrom(other) != null && other.forkFrom(one) != null)
                || (one.admits()
                        && other.admits()
                        && sharedMembers(one, other).findAny().isEmpty());
    }

    private static Stream<Long> sharedMembers(PeerState one, PeerState other) {
        return one.members().stream().map(ClusterMember::id).filter(id -> other.member(id) != null);
    }

    /** A quorum that removes a member has all that this member has applied, and that member does not go on leading. */
    private static boolean hasOutlived(PeerState member, PeerState remover, Removal removal) {
        boolean goesOn = member.leads() || remover.revision() < member.revision();
        return removal != Removal.NONE && remover.isCaughtUp() && member.member(member.id()) != null && goesOn;
    }

    /** H1 to H8. */
    private static boolean prevails(PeerState winner, PeerState loser) {
        // One overlooked entry in a copied list must not empty another environment.
        String url = loser.listedUrl();
        if (url == null || !url.equals(winner.listed().get(loser.name()))) {
            return false;
        }
        Fork won = winner.forkFrom(loser);
        Fork lost = loser.forkFrom(winner);
        if (lost == null) {
            return won != null && forcePrevails(winner, won, loser);
        }
        WriteCounters writes = loser.writesSince(lost);
        if (!writes.equals(lost.writes())) {
            return false;
        } else if (won == null) {
            // The loser was forced, but those that it left behind have a quorum.
            return lost.leftBehind().contains(winner.id())
                    && winner.leader() != 0
                    && winner.revision() >= writes.revision();
        } else if (!lost.isSiblingOf(won) || !won.writes().isAtLeast(writes)) {
            return false;
        } else if (!writes.isAtLeast(winner.writesSince(won))) {
            return true;
        }
        int size = loser.listed().size();
        boolean hasMajority = 2 * winner.members().size() > size;
        if (hasMajority != 2 * loser.members().size() > size) {
            return hasMajority;
        }
        // Clients of the loser may have seen its revision.
        return won.firstRevision() == lost.firstRevision()
                ? won.id() < lost.id()
                : won.firstRevision() > lost.firstRevision();
    }

    /** H2. A quorum that serves has gone on, even without a write: its clients renew leases that have expired on the forced member. */
    private static boolean forcePrevails(PeerState forced, Fork force, PeerState left) {
        PeerState.Details details = left.details();
        boolean hasNothingNewer = force.writes().isAtLeast(details.writes())
                && (details.appliedAll() || !details.logIsAfter(force.logTerm(), force.logIndex()));
        return force.leftBehind().contains(left.id())
                && hasNothingNewer
                && (left.leader() == 0 || (tookWrites(forced, force) && !left.hasServed()));
    }

    private static boolean tookWrites(PeerState member, Fork fork) {
        return !fork.writes().isAtLeast(member.writesSince(fork));
    }

    /**
     * Returns whether a superseded member may give way now. The winner must run, and the loser must know all its own writes. A forced member
     * without writes stops admitting before it gives way itself, so those that it left behind follow it only while it admits.
     */
    static boolean mayGiveWay(PeerState loser, PeerState winner) {
        Fork won = winner.forkFrom(loser);
        boolean goesOn = winner.admits() || (won != null && tookWrites(winner, won));
        boolean isCertain =
                loser.forkFrom(winner) == null ? goesOn : loser.details().appliedAll();
        return winner.leader() != 0 && winner.isCaughtUp() && isCertain;
    }
}
