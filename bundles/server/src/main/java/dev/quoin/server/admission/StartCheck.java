package dev.quoin.server.admission;

import dev.quoin.api.raft.Rafts;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.bootstrap.Booted;
import dev.quoin.server.config.MembershipFiles;
import dev.quoin.server.membership.Removal;
import dev.quoin.server.service.MemberContext;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps a member out of Raft if its ID is in use. It runs before the transport opens, because the peers would send this process the other
 * one's messages, and would count its vote twice.
 */
final class StartCheck {
    private final MemberContext member;
    private final OwnState own;
    private final MembershipFiles files;
    private final List<String> recordedUrls;
    private final Set<Long> logged;
    private final OwnHistory history;

    /** Whether the member was restored as one of several, and has not compared its history with that of another one yet. */
    private volatile boolean unchecked;

    StartCheck(MemberContext member, OwnState own, MembershipFiles files, OwnHistory history, Booted booted)
            throws IOException {
        this.member = member;
        this.own = own;
        this.files = files;
        Rafts rafts = member.dependencies().rafts();
        recordedUrls = own.joinsByItself() ? booted.recordedUrls(rafts) : List.of();
        logged = own.joinsByItself() ? booted.memberIds(rafts) : Set.of();
        this.history = history;
        unchecked = member.options().isListed() && booted.isJustRestored() && logged.size() > 1;
    }

    /** Blocks until the listed members have answered, or have had the time for that. */
    void run() throws IOException, BootException {
        if (!own.joinsByItself() || member.options().cluster().forceNewCluster()) {
            return;
        }
        Set<String> urls = new TreeSet<>(recordedUrls);
        urls.addAll(own.listedUrls().values());
        PeerState self = own.get(member.id());
        for (PeerState other : own.survey().states(urls, member.id()).join()) {
            if (other.runs(member.clusterId(), member.id()) && isCopyOf(other)) {
                refuseCopy(self, other);
            } else if (unchecked && other.hasData() && other.clusterId() == member.clusterId()) {
                refuseSecondRestore(self, other);
            }
            if (member.options().isListed() && self.contradicts(other)) {
                history.askFirst();
            }
        }
    }

    /** A restored member that has started before the others takes none of their messages until it has asked them. Any thread. */
    boolean takesMessages() {
        return !unchecked;
    }

    /**
     * Takes the listed members' states, and returns whether the member has to start again, so that {@link #run} refuses it.
     *
     * @param wasConnected whether another member was connected when they were asked
     */
    boolean failsNow(List<PeerState> listed, boolean wasConnected) {
        if (!unchecked) {
            return false;
        }
        PeerState self = own.get(member.id());
        boolean fails = listed.stream()
                .anyMatch(other -> other.clusterId() == member.clusterId()
                        && other.hasData()
                        && (hasRunIn(other) || self.contradicts(other)));
        unchecked = fails || !wasConnected;
        return fails;
    }

    private boolean hasRunIn(PeerState other) {
        return other.removal() != Removal.NONE
                || other.member(member.id())
                        .filter(each -> !each.clientUrls().isEmpty())
                        .isPresent();
    }

    /** Copies that were restored alike have one ID too, but each has a cluster of its own. {@link Standing} compares those. */
    private boolean isCopyOf(PeerState other) {
        return !member.options().isListed()
                || other.self().name().equals(member.options().name())
                || other.members().stream().anyMatch(each -> each.id() != member.id() && logged.contains(each.id()));
    }

    /**
     * A copy that is not ahead stays obsolete, since it lacks what the other process acknowledges from now on. Beside one that is ahead, the
     * other process starts again, and comes here in its turn.
     */
    private void refuseCopy(PeerState self, PeerState other) throws IOException {
        if (!member.options().isListed()
                || !other.details().isReported()
                || !self.details().logIsAfter(other.details())) {
            setAside(ObsoleteData.duplicateOf(other));
        }
    }

    /** A restore with the same flags gives the same IDs, and Raft would append the cluster's log to the restored data. */
    private void refuseSecondRestore(PeerState self, PeerState other) throws IOException, BootException {
        boolean hasRun = hasRunIn(other);
        if (hasRun && self.forkFrom(other).isEmpty()) {
            setAside("the cluster of " + other.self().name() + " began with the snapshot that was restored here");
        } else if (hasRun || self.contradicts(other)) {
            throw new BootException(
                    "this member was restored, but " + other.self().name()
                            + " runs a cluster with the same IDs and other data. To go back to the snapshot, stop all members and restore"
                            + " it on each. To join that cluster, empty this member's data directory");
        }
    }

    private void setAside(String reason) throws IOException {
        files.setDeparture(reason);
        throw new ObsoleteData.FoundException(reason);
    }
}
