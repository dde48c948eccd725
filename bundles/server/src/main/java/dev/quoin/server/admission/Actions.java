package dev.quoin.server.admission;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.quoin.api.raft.ConfChange;
import dev.quoin.api.raft.ConfChangeType;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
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

/** Carries out the steps of a running member. Each future has the reason why its step has failed, or the empty string. Any thread. */
final class Actions {
    static final String BUSY = "another membership change is under way";

    private static final Logger LOG = LoggerFactory.getLogger(Actions.class);

    private final MemberContext member;
    private final RequestPipeline pipeline;
    private final ClusterModule cluster;
    private final OwnState own;
    private final MembershipFiles files;
    private final AutomaticMembership.Listener listener;

    /** Whether the data directory is about to be opened anew. */
    private final AtomicBoolean ending = new AtomicBoolean();

    /** Raft drops a configuration change while another is pending. */
    private final AtomicBoolean changing = new AtomicBoolean();

    private volatile CompletableFuture<Void> clientCall = completedFuture(null);

    interface FileChange {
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
    }

    CompletableFuture<String> take(Step step) {
        if (step instanceof Step.StandApart apart) {
            return take(apart.meanwhile().orElse(Step.SERVE));
        } else if (step instanceof Step.SetAside && ending.compareAndSet(false, true)) {
            pipeline.guard().stop();
            return write(() -> {
                files.setObsolete(step.problem());
                listener.reopen();
            });
        } else if (step instanceof Step.Force && ending.compareAndSet(false, true)) {
            return write(this::force);
        } else if (step instanceof Step.DropForce drop) {
            LOG.warn("deleting {}: {}", member.options().directory().forceRequest(), drop.reason());
            return write(files::deleteForceRequest);
        } else if (step instanceof Step.AskToJoin ask) {
            return own.survey()
                    .post(ask.url(), PeerSurvey.JOIN_PATH, own.get(member.id()))
                    .thenApply(PeerSurvey.Outcome::text);
        } else if (step instanceof Step.AskAsClient ask) {
            clientCall = member.dependencies().discovery().promote(member.id(), ask.urls());
            return clientCall.handle((done, failure) -> failure == null ? "" : PeerSurvey.text(failure));
        } else if (step instanceof Step.Announce announcement) {
            return announce(announcement);
        } else if (step instanceof Step.Add add) {
            String context = MembershipJson.addition(add.learner(), add.beyondLimit());
            return change(done -> propose(ConfChangeType.ADD_LEARNER_NODE, add.learner(), context, done));
        } else if (step instanceof Step.Promote promotion) {
            return change(done -> cluster.promotions()
                    .promoteAdmitted(promotion.learner().id(), (members, failure) -> done.accept(failure)));
        } else if (step instanceof Step.Remove removal) {
            return change(done -> {
                LOG.warn("removing {}, because {}", removal.member().describe(), removal.reason());
                propose(ConfChangeType.REMOVE_NODE, removal.member(), Removal.REPLACED.note(), done);
            });
        } else if (step instanceof Step.HandOver) {
            return change(done -> cluster.transfers().away(() -> done.accept(null)));
        } else if (step instanceof Step.Refuse) {
            listener.reopen();
        } else if (step instanceof Step.Stop) {
            listener.removed();
        }
        return completedFuture("");
    }

    /** Dials the members of this history where they say that they are, and records that this member has joined once it votes. */
    void keepUp(View view) {
        List<PeerState> states = view.states();
        for (PeerState peer : view.states(Relation.SAME)) {
            // The recorded URLs stay, because a member that returns to them changes nothing in the log.
            List<String> recorded =
                    view.own().member(peer.id()).map(ClusterMember::peerUrls).orElse(List.of());
            if ((!peer.self().isAt(recorded) || !view.isConnected(peer.self()))
                    && peer.removal() == Removal.NONE
                    && !member.membership().removed(peer.id())
                    && states.stream().filter(other -> other.id() == peer.id()).count() == 1) {
                member.transport()
                        .putPeer(
                                peer.id(),
                                Stream.concat(peer.self().peerUrls().stream(), recorded.stream())
                                        .distinct()
                                        .toList());
            }
        }
        if (view.own().isCaughtUp() && view.own().voters().stream().anyMatch(voter -> voter.id() == member.id())) {
            if (own.set(Fact.LEAVING, false)) {
                var unused = write(files::clearDeparture);
            }
            if (own.endJoining()) {
                LOG.info("this member has joined the cluster as a voting member");
                var unused = write(() -> files.setJoining(List.of()));
            }
        }
    }

    /** A member that still replays its log would be forced with less than it has. */
    boolean findsForceRequest() {
        return member.applied().get() >= member.loop().committed()
                && member.dependencies()
                        .disk()
                        .exists(member.options().directory().forceRequest());
    }

    private void force() throws IOException {
        Path request = member.options().directory().forceRequest();
        LOG.warn("found {}; restarting as the only member of the cluster", request);
        files.setForced(new MembershipFiles.AcceptedForce(member.applied().get(), own.writes()));
        files.deleteForceRequest();
        listener.reopen();
    }

    /** Makes a linearizable read. The future never completes on a member that stops, since that says nothing about the quorum. */
    CompletableFuture<String> confirmQuorum() {
        CompletableFuture<String> outcome = new CompletableFuture<>();
        pipeline.reads().whenLinearizable(failure -> {
            if (failure == null || !failure.text().equals(EtcdError.STOPPED.text())) {
                outcome.complete(failure == null ? "" : failure.text());
            }
        });
        return outcome;
    }

    /** etcd and releases before 1.4 cannot try a URL, so it is recorded untried if there are only such witnesses. */
    private CompletableFuture<String> announce(Step.Announce step) {
        PeerState self = own.get(member.id());
        return PeerSurvey.all(step.witnesses().stream()
                        .map(url -> own.survey().post(url, PeerSurvey.REACH_PATH, self))
                        .toList())
                .thenApply(all -> {
                    List<PeerSurvey.Outcome> tried = all.stream()
                            .filter(outcome -> outcome.status() != PeerSurvey.NOT_FOUND)
                            .toList();
                    if (!tried.isEmpty() && tried.stream().noneMatch(outcome -> outcome.status() == PeerSurvey.OK)) {
                        return tried.get(0).text();
                    }
                    LOG.atInfo()
                            .addKeyValue("to", step.entry().peerUrls())
                            .log("telling the cluster this member's new peer URLs");
                    // The next round does not wait, because Raft silently drops a change while another member's is
                    // pending.
                    propose(
                            ConfChangeType.UPDATE_NODE,
                            step.entry(),
                            MembershipJson.member(step.entry()),
                            failure -> {});
                    return "";
                });
    }

    private void propose(
            ConfChangeType type, ClusterMember subject, String context, Consumer<@Nullable MemberException> done) {
        pipeline.proposals()
                .propose(
                        proposal -> ConfChange.single(proposal, type, subject.id(), context.getBytes(UTF_8)),
                        outcome -> done.accept(outcome.failure()));
    }

    private CompletableFuture<String> change(Consumer<Consumer<@Nullable MemberException>> start) {
        if (!changing.compareAndSet(false, true)) {
            return completedFuture(BUSY);
        }
        CompletableFuture<String> outcome = new CompletableFuture<>();
        start.accept(failure -> {
            changing.set(false);
            outcome.complete(failure == null ? "" : failure.text());
        });
        return outcome;
    }

    CompletableFuture<String> write(FileChange change) {
        CompletableFuture<String> written = new CompletableFuture<>();
        write(change, written);
        return written;
    }

    private void write(FileChange change, CompletableFuture<String> written) {
        boolean queued = pipeline.workers().maintain(() -> {
            try {
                change.run();
                written.complete("");
            } catch (IOException e) {
                listener.failed(e);
            }
        });
        if (!queued) {
            pipeline.timer().after(Rounds.ROUND_MILLIS, () -> write(change, written));
        }
    }

    /** Returns whether a call of {@code --join} is under way. It has to clean up even after the promotion. */
    boolean isCalling() {
        return !clientCall.isDone();
    }

    void stop() {
        clientCall.cancel(true);
    }
}
