package dev.quoin.server.admission;

import dev.quoin.server.service.MemberContext;
import dev.quoin.server.service.RequestPipeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a member serves clients, and carries out its {@link Standing}. A member whose cluster has only a minority of the list
 * first asks the others, because they may be a cluster too. Any thread.
 */
final class OwnHistory {
    private static final Logger LOG = LoggerFactory.getLogger(OwnHistory.class);

    private final MemberContext member;
    private final RequestPipeline pipeline;
    private final OwnState own;
    private final Departures departures;
    private final AutomaticMembership.Listener listener;

    /** The listed members with another history, by name. */
    private final Map<String, PeerState> apart = new TreeMap<>();

    private volatile Standing standing = Standing.TOGETHER;
    private volatile boolean decided;
    private boolean serving;
    private boolean hasServed;
    private boolean asksFirst;

    /** Whether a leader that this member's log does not name has sent it a message since the last review. */
    private volatile boolean heardOtherLeader;

    OwnHistory(
            MemberContext member,
            RequestPipeline pipeline,
            OwnState own,
            Departures departures,
            AutomaticMembership.Listener listener) {
        this.member = member;
        this.pipeline = pipeline;
        this.own = own;
        this.departures = departures;
        this.listener = listener;
    }

    Standing standing() {
        return standing;
    }

    /** Returns whether the member has caught up, and knows whether it may serve. */
    boolean hasDecided() {
        return decided;
    }

    private boolean isMinorityOfList() {
        return member.options().isListed()
                && 2 * member.membership().voters().size() <= own.listedUrls().size();
    }

    /** Another history was seen before the start, so the member is judged before it serves. */
    synchronized void askFirst() {
        asksFirst = true;
    }

    synchronized void caughtUp() {
        decided |= !asksFirst && !isMinorityOfList();
        enforce();
    }

    /** Such a leader need not be listed, nor run a release that reports its state. */
    void heardOtherLeader() {
        heardOtherLeader = true;
    }

    /** Acts on the states of the listed members that have answered. */
    synchronized void review(List<PeerState> listed) {
        boolean wasIdle = !serving
                && !own.admits()
                && (member.loop().leader() == 0 || pipeline.proposals().isIdle());
        boolean caughtUp = own.isCaughtUp();
        Set<String> together = own.connectedNames();
        if (standing.serves()) {
            apart.clear();
        }
        // A member that is apart stays so while the others are only silent.
        List<PeerState> silent = new ArrayList<>(apart.values());
        for (PeerState other : listed) {
            String name = other.self().name();
            silent.remove(apart.remove(name));
            if (own.isApartFrom(other)) {
                apart.put(name, other);
                together.remove(name);
            } else if (other.hasData()
                    && member.membership().member(other.self().id()) != null) {
                together.add(name);
            }
        }
        together.retainAll(own.listedUrls().keySet());
        Standing next = judge(silent, 2 * together.size() > own.listedUrls().size());
        if (standing.serves() && !next.serves()) {
            LOG.warn("this member stops serving clients: {}", next.reason());
        }
        standing = next;
        decided |= caughtUp;
        enforce();
        if (next.kind() == Standing.Kind.SECOND_PROCESS) {
            listener.reopen();
        } else if (next.kind() == Standing.Kind.GIVES_WAY && wasIdle) {
            // Otherwise a write may have been on its way while the member was judged, and the next review sees that.
            departures.obsolete(next.reason());
        }
    }

    private Standing judge(List<PeerState> silent, boolean hasMajority) {
        List<PeerState> answering =
                apart.values().stream().filter(other -> !silent.contains(other)).toList();
        PeerState self = own.get(member.id());
        Standing judged = Standing.of(self, answering, hasMajority, hasServed);
        boolean otherLeader = heardOtherLeader;
        heardOtherLeader = false;
        if (!judged.serves() || hasMajority) {
            return judged;
        } else if (silent.stream().anyMatch(other -> !self.isSameMemberAs(other))) {
            return new Standing(Standing.Kind.APART, Standing.wayOut(PeerState.names(silent)));
        }
        return otherLeader ? new Standing(Standing.Kind.APART, Standing.wayOut("the other members")) : judged;
    }

    /** A forced member grows beside the leaderless members that it has left behind. Any other member that is apart waits for a person. */
    private boolean hasChosenItself() {
        PeerState self = own.get(member.id());
        return standing.kind() == Standing.Kind.APART
                && !apart.isEmpty()
                && apart.values().stream().allMatch(other -> other.leader() == 0 && self.hasLeftBehind(other));
    }

    private void enforce() {
        boolean serves = decided && standing.serves();
        own.admit(decided && (standing.serves() || hasChosenItself()));
        pipeline.guard().suspend(!standing.serves() || (own.isCaughtUp() && !decided));
        hasServed |= serves;
        if (serves != serving) {
            serving = serves;
            listener.serves(serves);
        }
    }
}
