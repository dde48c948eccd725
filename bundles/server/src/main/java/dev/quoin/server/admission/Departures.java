package dev.quoin.server.admission;

import dev.quoin.api.server.EtcdError;
import dev.quoin.gocompat.datadir.DataLayout;
import dev.quoin.server.config.MembershipFiles;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.Removal;
import dev.quoin.server.service.MemberContext;
import dev.quoin.server.service.RequestPipeline;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends the run of a member whose data no longer belongs to its cluster, and decides whether it then joins anew. Any thread. */
final class Departures {
    private static final Logger LOG = LoggerFactory.getLogger(Departures.class);
    private static final int ATTEMPTS = 5;
    private static final long RETRY_MILLIS = 1_000;

    private final MemberContext member;
    private final RequestPipeline pipeline;
    private final OwnState own;
    private final MembershipFiles files;
    private final AutomaticMembership.Listener listener;
    private final AtomicBoolean ending = new AtomicBoolean();
    private final AtomicBoolean askingSender = new AtomicBoolean();

    /** Whether an earlier process had begun to leave. */
    private volatile boolean wasLeaving;

    private volatile List<ClusterMember> joining;

    private interface FileChange {
        void run() throws IOException;
    }

    Departures(
            MemberContext member,
            RequestPipeline pipeline,
            OwnState own,
            MembershipFiles files,
            AutomaticMembership.Listener listener)
            throws IOException {
        this.member = member;
        this.pipeline = pipeline;
        this.own = own;
        this.files = files;
        this.listener = listener;
        wasLeaving = !files.departure().isEmpty();
        joining = files.joining();
    }

    /** Returns the members that the cluster had when this one joined it; none once it has voted. */
    List<ClusterMember> joining() {
        return joining;
    }

    /** Records that the member serves as a voter: it has joined, and has not left. */
    void votes() {
        if (wasLeaving) {
            wasLeaving = false;
            write(() -> files.setDeparture(""));
        }
        if (!joining.isEmpty()) {
            joining = List.of();
            write(() -> files.setJoining(List.of()));
        }
    }

    /** Marks the data as obsolete, and has the directory opened anew. That sets the data aside, or refuses it with the reason. */
    void obsolete(String reason) {
        if (ending.compareAndSet(false, true)) {
            pipeline.guard().stop();
            write(() -> {
                files.setDeparture(reason);
                listener.reopen();
            });
        }
    }

    void reopen() {
        listener.reopen();
    }

    /** Acts on the file by which an operator asks a member of {@code --members} to continue alone. */
    void lookForForceRequest() {
        Path request = member.options().directory().forceRequest();
        boolean replays = member.applied().get() < member.loop().committed();
        if (replays || !member.dependencies().disk().exists(request) || !ending.compareAndSet(false, true)) {
            return;
        }
        pipeline.reads().whenLinearizable(failure -> {
            var unused = own.askListed()
                    .thenAccept(states -> write(() -> answerForceRequest(request, failure == null, states)));
        });
    }

    private void answerForceRequest(Path request, boolean hasQuorum, List<PeerState> listed) throws IOException {
        boolean needed = !hasQuorum
                && listed.stream()
                        .noneMatch(state ->
                                state.leads() && state.clusterId() == member.clusterId() && !own.isThisProcess(state));
        if (needed && member.applied().get() > 0) {
            LOG.warn("found {}; restarting as the only member of the cluster", request);
            files.setForced(new MembershipFiles.AcceptedForce(member.applied().get(), own.writes()));
        } else {
            LOG.warn("deleting {}: {}", request, needed ? "this member has no data yet" : "the cluster has a leader");
        }
        member.dependencies().disk().delete(request);
        member.dependencies().disk().syncDirectory(member.options().directory().root());
        if (files.forced().isPresent()) {
            listener.reopen();
        } else {
            ending.set(false);
        }
    }

    /** Another member has refused this one as removed. A member of {@code --members} checks that, because a forced member says it too. */
    void toldOfRemoval(long sender) {
        ClusterMember known = member.membership().member(sender);
        if (!member.options().isListed() || known == null) {
            listener.removed();
        } else if (askingSender.compareAndSet(false, true)) {
            var unused = own.survey().ask(known.peerUrls(), member.id()).thenAccept(answers -> {
                askingSender.set(false);
                if (answers.stream().anyMatch(this::confirmsRemoval)) {
                    learnedOfRemoval();
                }
            });
        }
    }

    /** etcd has no state to show. */
    private boolean confirmsRemoval(PeerSurvey.Answer answer) {
        return answer.state()
                .map(state -> state.removal() != Removal.NONE && own.isPeer(state))
                .orElse(answer.responded() && !answer.isStarting());
    }

    /** Acts on a removal that another member reports, unless a quorum still counts on this one. */
    void learnedOfRemoval() {
        if (member.loop().leader() == 0) {
            listener.removed();
            return;
        }
        pipeline.reads().whenLinearizable(failure -> {
            if (failure != null && !failure.text().equals(EtcdError.STOPPED.text())) {
                listener.removed();
            }
        });
    }

    /** Lets a member whose disk is older than what it has acknowledged join anew, if its settings allow that. */
    boolean logIsOutdated() {
        boolean rejoins = member.options().isListed()
                || (own.joinsByItself() && member.dependencies().discovery().replaces());
        if (rejoins) {
            obsolete("the data directory is older than what this member has acknowledged to the leader");
        }
        return rejoins;
    }

    /** Lets a removed member join anew unless an operator has removed it, and otherwise runs {@code stayOut}. */
    void afterRemoval(Runnable stayOut) {
        boolean replaces =
                own.joinsByItself() && member.dependencies().discovery().replaces();
        if (replaces && wasLeaving) {
            obsolete(DataLayout.LEFT);
        } else if (member.options().isListed()) {
            askWhoRemoved(ATTEMPTS, stayOut);
        } else if (joining.isEmpty()) {
            stayOut.run();
        } else if (replaces && !own.isCaughtUp()) {
            // A cluster of etcd cannot tell who removed a learner. Other joining members remove only one that is down.
            obsolete("the member was removed while it was down, before it had finished joining");
        } else {
            write(() -> {
                files.setJoining(List.of());
                stayOut.run();
            });
        }
    }

    private void askWhoRemoved(int attempts, Runnable stayOut) {
        var unused = own.askListed().thenAccept(states -> {
            List<Removal> removals = Stream.concat(
                            Stream.of(own.get(member.id())), states.stream().filter(own::isPeer))
                    .map(PeerState::removal)
                    .toList();
            if (removals.contains(Removal.REPLACED)) {
                obsolete("the cluster has replaced this member");
            } else if (removals.contains(Removal.REQUESTED) || attempts == 1) {
                stayOut.run();
            } else {
                pipeline.timer().after(RETRY_MILLIS, () -> askWhoRemoved(attempts - 1, stayOut));
            }
        });
    }

    private void write(FileChange change) {
        boolean queued = pipeline.workers().maintain(() -> {
            try {
                change.run();
            } catch (IOException e) {
                listener.failed(e);
            }
        });
        if (!queued) {
            pipeline.timer().after(RETRY_MILLIS, () -> write(change));
        }
    }
}
