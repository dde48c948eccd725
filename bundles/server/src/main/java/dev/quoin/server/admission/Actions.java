package dev.quoin.server.admission;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.raft.ConfChange;
import dev.quoin.api.raft.ConfChangeType;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.server.admission.Histories.Relation;
import dev.quoin.server.admission.View.Fact;
import dev.quoin.server.config.MembershipFiles;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MembershipJson;
import dev.quoin.server.membership.Removal;
import dev.quoin.server.service.MemberContext;
import dev.quoin.server.service.RequestPipeline;
import dev.quoin.server.service.cluster.ClusterModule;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the steps of a running member. Any thread. */
final class Actions {

    private static final Logger LOG = LoggerFactory.getLogger(Actions.class);

    private final MemberContext member;
    private final RequestPipeline pipeline;
    private final ClusterModule cluster;
    private final OwnState own;
    private final MembershipFiles files;
    private final AutomaticMembership.Listener listener;
    private final Path forceRequest;

    /** Whether the data directory is about to be opened anew. */
    private final AtomicBoolean ending = new AtomicBoolean();

    /** Raft drops a configuration change while another is pending. */
    private final AtomicBoolean changing = new AtomicBoolean();

    private volatile CompletableFuture<Void> clientCall = CompletableFuture.allOf();

    private interface FileChange {
        void run() throws IOException;
    }

    Actions(
            MemberContext member,
            RequestPipeline pipeline,
            ClusterModule cluster,
            OwnState own,
            MembershipFiles files,
            AutomaticMembership.Listener listener) {
        this.member = member;
        this.pipeline = pipeline;
        this.cluster = cluster;
        this.own = own;
        this.files = files;
        this.listener = listener;
        forceRequest = member.options().directory().forceRequest();
    }

    AutomaticMembership.Listener listener() {
        return listener;
    }

    CompletableFuture<Void> take(@Nullable Step step) {
        if (step instanceof Step.StandApart apart) {
            return take(apart.meanwhile());
        } else if (step instanceof Step.SetAside && ending.compareAndSet(false, true)) {
            pipeline.guard().stop();
            return write(() -> files.setObsolete(step.problem())).thenRun(listener::reopen);
        } else if (step instanceof Step.Force && ending.compareAndSet(false, true)) {
            LOG.warn("found {}; restarting as the only member of the cluster", forceRequest);
            return write(() -> files.acceptForce(member.applied().get(), own.writes()))
                    .thenRun(listener::reopen);
        } else if (step instanceof Step.DropForce drop) {
            LOG.warn("deleting {}: {}", forceRequest, drop.reason());
            return write(files::deleteForceRequest);
        } else if (step instanceof Step.AskToJoin ask) {
            return own.survey().post(List.of(ask.url()), PeerSurvey.JOIN_PATH, own.get(member.id()));
        } else if (step instanceof Step.AskAsClient ask) {
            clientCall = member.dependencies().discovery().promote(member.id(), ask.urls());
            return clientCall;
        } else if (step instanceof Step.Announce announcement) {
            return own.survey()
                    .post(announcement.witnesses(), PeerSurvey.REACH_PATH, own.get(member.id()))
                    .thenRun(() -> announce(announcement.entry()));
        } else if (step instanceof Step.Add add) {
            ConfChangeType type = add.member().learner() ? ConfChangeType.ADD_LEARNER_NODE : ConfChangeType.ADD_NODE;
            String context = MembershipJson.addition(add.member(), add.beyondLimit());
            return change(done -> propose(type, add.member().id(), context, done));
        } else if (step instanceof Step.Promote promotion) {
            long id = promotion.learner().id();
            return change(done -> cluster.promotions().promoteAdmitted(id, (members, failure) -> done.accept(failure)));
        } else if (step instanceof Step.Remove removal) {
            LOG.warn("removing {}, because {}", removal.member().describe(), removal.reason());
            return change(
                    done -> propose(ConfChangeType.REMOVE_NODE, removal.member().id(), Removal.REPLACED.note(), done));
        } else if (step instanceof Step.HandOver) {
            return change(done -> cluster.transfers().away(() -> done.accept(null)));
        } else if (step instanceof Step.Refuse) {
            listener.reopen();
        } else if (step instanceof Step.Stop) {
            listener.removed();
        }
        return CompletableFuture.allOf();
    }

    /** Dials the members of this history where they say that they are, and records that this member has joined once it votes. */
    void keepUp(View view) {
        for (PeerState peer : view.states(Relation.SAME)) {
            // The recorded URLs stay, because a member that returns to them changes nothing in the log.
            List<String> recorded = Addresses.urlsOf(view.members(each -> each.id() == peer.id()));
            View.Link link = view.link(peer.self());
            boolean isMember = peer.removal() == Removal.NONE && link.removal() == Removal.NONE;
            boolean isUnique = view.states(other -> other.id() == peer.id()).size() == 1;
            if (isMember && isUnique && (!link.connected() || !peer.self().isAt(recorded))) {
                Stream<String> urls = Stream.concat(peer.self().peerUrls().stream(), recorded.stream());
                member.transport().putPeer(peer.id(), urls.distinct().toList());
            }
        }
        boolean votes = view.own().isCaughtUp()
                && !view.voters(voter -> voter.id() == member.id()).isEmpty();
        if (votes && own.set(Fact.LEAVING, false)) {
            var unused = write(files::clearDeparture);
        }
        if (votes && own.has(Fact.JOINING)) {
            LOG.info("this member has joined the cluster as a voting member");
            var unused = endJoining();
        }
    }

    /** The next start must not take the member for one that has never finished joining, or leaving. */
    CompletableFuture<Void> recordRemoval() {
        return endJoining().thenCompose(done -> write(() -> files.recordLeaving(DataLayout.LEFT)));
    }

    private CompletableFuture<Void> endJoining() {
        return own.set(Fact.JOINING, false) ? write(() -> files.setJoining(List.of())) : CompletableFuture.allOf();
    }

    /** A member that still replays its log would be forced with less than it has. */
    boolean findsForceRequest() {
        boolean replays = member.applied().get() < member.loop().committed();
        return !replays && member.dependencies().disk().exists(forceRequest);
    }

    /** Makes a linearizable read. The future never completes on a member that stops, since that says nothing about the quorum. */
    CompletableFuture<Void> confirmQuorum() {
        CompletableFuture<Void> outcome = new CompletableFuture<>();
        pipeline.reads().whenLinearizable(failure -> {
            if (failure == null || !failure.text().equals(EtcdError.STOPPED.text())) {
                complete(outcome, failure);
            }
        });
        return outcome;
    }

    /** The next round does not wait for the outcome, because Raft silently drops a change while another member's is pending. */
    private void announce(ClusterMember entry) {
        LOG.atInfo().addKeyValue("to", entry.peerUrls()).log("telling the cluster this member's new peer URLs");
        propose(ConfChangeType.UPDATE_NODE, entry.id(), MembershipJson.member(entry), failure -> {});
    }

    private void propose(ConfChangeType type, long id, String context, Consumer<@Nullable MemberException> done) {
        pipeline.proposals()
                .propose(
                        proposal -> ConfChange.single(proposal, type, id, context.getBytes(UTF_8)),
                        outcome -> done.accept(outcome.failure()));
    }

    private CompletableFuture<Void> change(Consumer<Consumer<@Nullable MemberException>> start) {
        if (!changing.compareAndSet(false, true)) {
            return PeerSurvey.refusal("another membership change is under way");
        }
        CompletableFuture<Void> outcome = new CompletableFuture<>();
        start.accept(failure -> {
            changing.set(false);
            complete(outcome, failure);
        });
        return outcome;
    }

    private static void complete(CompletableFuture<Void> outcome, @Nullable MemberException failure) {
        var unused = failure == null ? outcome.complete(null) : outcome.completeExceptionally(failure);
    }

    private CompletableFuture<Void> write(FileChange change) {
        CompletableFuture<Void> written = new CompletableFuture<>();
        boolean queued = pipeline.workers().maintain(() -> {
            try {
                change.run();
                written.complete(null);
            } catch (IOException e) {
                listener.failed(e);
            }
        });
        if (!queued) {
            pipeline.timer().after(Rounds.ROUND_MILLIS, () -> {
                var unused = write(change).thenAccept(written::complete);
            });
        }
        return written;
    }

    /** Returns the last call of {@code --join}, which has to clean up even after the promotion. */
    CompletableFuture<Void> clientCall() {
        return clientCall;
    }
}
