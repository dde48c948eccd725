package dev.quoin.server.admission;

import dev.quoin.server.membership.Fork;
import dev.quoin.server.membership.WriteCounters;
import java.util.List;
import java.util.Objects;

/**
 * What a member with {@code --members} does beside listed members that have another history.
 *
 * <p>It gives way only to a history that has all of its writes. Two members must never give way to each other, although each sees the other's
 * state late. So where both began from the same data, they are ordered by facts that never change back.
 *
 * @param reason for the operator; empty if all listed members have this member's history
 */
record Standing(Kind kind, String reason) {
    static final Standing TOGETHER = new Standing(Kind.SERVES, "");

    enum Kind {
        SERVES,

        /** It keeps its data, and serves no client. */
        APART,

        /** It sets its data aside, and joins the others anew. */
        GIVES_WAY,

        /** It starts again, so that its log stands still while it is compared with that of the other process with its ID. */
        SECOND_PROCESS
    }

    /**
     * Judges a member by the listed members that are {@linkplain PeerState#isApartFrom apart} from it.
     *
     * @param hasMajority whether a majority of the list is known to have this member's history
     * @param hasServed whether the member has served clients since its start
     */
    static Standing of(PeerState own, List<PeerState> others, boolean hasMajority, boolean hasServed) {
        for (PeerState other : others) {
            if (own.isSameMemberAs(other)) {
                // Of two equal logs, that of the greater name yields.
                boolean second = other.details().logIsAfter(own.details())
                        || (!own.details().logIsAfter(other.details())
                                && own.self().name().compareTo(other.self().name()) > 0);
                return new Standing(
                        second ? Kind.SECOND_PROCESS : Kind.APART,
                        "its data directory and that of " + other.self().name() + " are copies of each other");
            }
        }
        for (PeerState other : others) {
            if (givesWay(own, other, hasServed)) {
                return new Standing(
                        Kind.GIVES_WAY, "the cluster of " + other.self().name() + " has all of this member's writes");
            }
        }
        if (others.isEmpty()) {
            return TOGETHER;
        }
        String names = PeerState.names(others);
        return hasMajority
                ? new Standing(Kind.SERVES, "the data of " + names + " is of another cluster")
                : new Standing(Kind.APART, wayOut(names));
    }

    static String wayOut(String others) {
        return "its data is of another cluster than that of " + others
                + ", so it serves no client. To keep the data of "
                + others + ", stop this member and empty its data directory. To keep this member's data, do that on "
                + others
                + " instead. Save a snapshot of the data that you give up";
    }

    boolean serves() {
        return kind == Kind.SERVES;
    }

    private static boolean givesWay(PeerState own, PeerState other, boolean hasServed) {
        String name = own.self().name();
        // One overlooked entry in a copied list must not empty another environment.
        boolean isListedThere = Objects.equals(
                other.details().listed().get(name), own.details().listed().get(name));
        if (!isListedThere || other.leader() == 0 || !other.isCaughtUp()) {
            return false;
        }
        WriteCounters writes = own.details().writes();
        Fork mine = own.forkFrom(other).orElse(null);
        Fork theirs = other.forkFrom(own).orElse(null);
        if (mine == null) {
            return theirs != null && followsForce(own, other, theirs, hasServed);
        } else if (!writes.equals(mine.writes()) || !own.details().appliedAll()) {
            return false;
        } else if (theirs == null) {
            return mine.leftBehind().contains(other.self().id())
                    && other.details().writes().revision() >= writes.revision();
        }
        return mine.isSiblingOf(theirs) && theirs.writes().isAtLeast(writes) && precedes(other, theirs, own, mine);
    }

    /**
     * A quorum that serves has gone on, even without a write: its clients renew leases that have expired on the forced member. A forced
     * member that has taken writes never gives way, and one that has not stops admitting others before it does.
     */
    private static boolean followsForce(PeerState own, PeerState forced, Fork force, boolean hasServed) {
        PeerState.Details details = own.details();
        boolean hasNothingNewer = force.writes().isAtLeast(details.writes())
                && (details.appliedAll() || !details.logIsAfter(force.logTerm(), force.logIndex()));
        if (!force.leftBehind().contains(own.self().id()) || !hasNothingNewer) {
            return false;
        }
        boolean tookWrites = !force.writes().isAtLeast(forced.details().writes());
        return own.leader() == 0 ? tookWrites || forced.admits() : tookWrites && !hasServed;
    }

    /** Orders two histories that began from the same data, of which {@code own} has taken no write. */
    private static boolean precedes(PeerState other, Fork theirs, PeerState own, Fork mine) {
        if (!mine.writes().isAtLeast(other.details().writes())) {
            return true;
        }
        int size = own.details().listed().size();
        boolean theirMajority = 2 * other.members().size() > size;
        return theirMajority == 2 * own.members().size() > size ? theirs.id() < mine.id() : theirMajority;
    }
}
