package dev.quoin.server.admission;

import dev.quoin.api.auth.AuthStore;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.raft.Rafts;
import dev.quoin.api.status.Problem;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.server.admission.PeerSurvey.Answer;
import dev.quoin.server.admission.View.Fact;
import dev.quoin.server.admission.View.Mode;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.bootstrap.Booted;
import dev.quoin.server.bootstrap.Bootstrap;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.config.MembershipFiles;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.service.MemberContext;
import dev.quoin.server.service.RequestPipeline;
import dev.quoin.server.service.cluster.ClusterModule;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the rest of the server knows of {@code --members} and {@code --join}. For a member with neither, it only answers the others. */
public final class AutomaticMembership {

    /** The interval at which a learner checks whether it votes. */
    public static final long PROMOTION_MILLIS = Rounds.TICK_MILLIS;

    private static final Logger LOG = LoggerFactory.getLogger(AutomaticMembership.class);

    private final MemberContext member;
    private final RequestPipeline pipeline;

    private final MembershipFiles files;
    private final OwnState own;
    private final Actions actions;
    private final Admissions admissions;
    private final Rounds rounds;
    private final AtomicBoolean givesUp = new AtomicBoolean();

    /** The members at the end of the log, which the membership has only after the replay. Only this one has its URLs. */
    private final List<ClusterMember> logged;

    /** Carries out what this package decides about a run of the member. Any thread. */
    public interface Listener {

        /** The member begins or ceases to serve clients. */
        void serves(boolean now);

        /** The member has learned that it was removed from its cluster. */
        void removed();

        /** The member has to close all its files, and open its data directory anew. */
        void reopen();

        void failed(Throwable cause);
    }

    public AutomaticMembership(
            MemberContext member,
            RequestPipeline pipeline,
            ClusterModule cluster,
            AuthStore auth,
            Booted booted,
            Listener listener)
            throws IOException {
        this.member = member;
        this.pipeline = pipeline;

        MemberOptions options = member.options();
        files = new MembershipFiles(options.directory(), member.dependencies().disk());
        own = new OwnState(member, auth, files, booted.isJustRestored());
        actions = new Actions(member, pipeline, cluster, own, files, listener);
        admissions = new Admissions(member, own, actions);
        rounds = new Rounds(member, pipeline, own, actions);
        logged = isActive() ? logged(booted, member.dependencies().rafts()) : List.of();
        own.set(Fact.JUST_RESTORED, options.isListed() && booted.isJustRestored() && logged.size() > 1);
    }

    private static List<ClusterMember> logged(Booted booted, Rafts rafts) throws IOException {
        List<String> urls = booted.recordedUrls(rafts);
        return booted.memberIds(rafts).stream()
                .map(id -> new ClusterMember(id, id == booted.memberId() ? urls : List.of(), false, "", List.of()))
                .toList();
    }

    /** Sets obsolete data aside. For a member with {@code --members} and without data, returns the search for its cluster. */
    public static Optional<ClusterSearch> prepare(
            Bootstrap bootstrap, MemberOptions options, MemberDependencies dependencies)
            throws IOException, BootException {
        bootstrap.checkUsable();
        new ObsoleteData(options, dependencies).setAside();
        if (!options.isListed()
                || dependencies.logs().exists(options.directory().wal())) {
            return Optional.empty();
        }
        bootstrap.prepareEmpty();
        return Optional.of(new ClusterSearch(options, dependencies));
    }

    /**
     * Throws if this member's ID is in use elsewhere, and blocks until the others have had the time to answer. Call it before the transport
     * opens, because the peers would send this process the other one's messages, and would count its vote twice.
     */
    public void checkStart() throws IOException, BootException {
        if (!isActive() || (member.options().cluster().forceNewCluster() && logged.size() == 1)) {
            return;
        }
        Stream<String> urls =
                Stream.concat(member.options().listedUrls().values().stream(), Addresses.urlsOf(logged).stream());
        List<Answer> answers = own.ask(urls.toList()).join();
        Step step = Planner.next(own.view(logged, answers, Set.of(Fact.BEFORE_RAFT), null));
        if (step instanceof Step.SetAside) {
            files.setObsolete(step.problem());
            throw new ObsoleteData.FoundException(step.problem());
        } else if (step instanceof Step.Refuse) {
            throw new BootException(step.problem());
        }
        own.answered(answers);
    }

    /** Returns whether Raft may get messages. A restored member takes none until it has asked the others. Any thread. */
    public boolean takesMessages() {
        return !own.has(Fact.JUST_RESTORED);
    }

    public void start() {
        if (isActive()) {
            pipeline.timer().now(rounds::tick);
        }
    }

    /** Reports that the member has applied an entry of its own from this start. The listener learns when it may serve. */
    public void caughtUp() {
        rounds.caughtUp();
    }

    /** Returns whether the member has caught up, and knows whether it is {@link #apart}. Any thread. */
    public boolean hasDecided() {
        return rounds.status().decided();
    }

    /** Returns why the member serves no client although it may have a leader, or the empty string. Any thread. */
    public String apart() {
        Rounds.Status status = rounds.status();
        return status.apart() ? status.problem().text() : "";
    }

    /** Keeps the member from serving, because its log has shown another history. Any thread. */
    public void standApart(String reason) {
        rounds.standApart(reason);
    }

    /** Returns where the cluster differs from the list although this member can serve, or the empty string. Any thread. */
    public String warning() {
        return rounds.status().warning();
    }

    public MembershipFiles files() {
        return files;
    }

    public void stop() {
        actions.clientCall().cancel(true);
    }

    /** Answers another member's request, and returns false if it is not for this package. Runs on an event loop. */
    public boolean answer(HttpRequest request, HttpResponder responder) {
        return admissions.answer(request, responder);
    }

    /** Returns whether this member has {@code --members}, and its cluster was founded with that flag. Call it once it has caught up. */
    public boolean isFoundedFromList() {
        return own.mode() == Mode.LIST
                && (!own.get(member.id()).founders().isEmpty()
                        || member.membership().hasOnlyDrawnIds());
    }

    /** Returns whether the member looks after its own membership. */
    public boolean isActive() {
        return own.mode() != Mode.FLAGS;
    }

    /** Returns why the member has not taken the place that the lists give it. Any thread. */
    public Optional<Problem> problem() {
        return Optional.of(rounds.status().problem())
                .filter(problem -> !problem.text().isEmpty());
    }

    /** Returns whether the member has taken its place, and needs no further call to have joined. Any thread. */
    public boolean hasJoined() {
        return problem().isEmpty() && actions.clientCall().isDone();
    }

    /** Another member has refused this one as removed. A member of {@code --members} checks that, because a forced member says it too. */
    public void toldOfRemoval(long sender) {
        if (own.mode() == Mode.LIST && member.membership().member(sender) != null) {
            own.set(Fact.REFUSED, true);
        } else {
            actions.listener().removed();
        }
    }

    /** Lets a removed member join anew if it may, and otherwise logs the cause and runs {@code stayOut}. */
    public void afterRemoval(Runnable stayOut) {
        boolean knowsCause = member.membership().removed(member.id());
        var unused = own.ask(knowsCause ? List.of() : own.allUrls()).thenCompose(answers -> {
            Step step = stepAfter(Fact.REMOVED, answers);
            if (step instanceof Step.SetAside) {
                return actions.take(step);
            }
            LOG.warn("this member was removed from its cluster: {}", step.problem());
            return actions.recordRemoval().thenRun(stayOut);
        });
    }

    /** The log lacks entries that this member has acknowledged. Returns whether the member joins anew. */
    public boolean logIsOutdated() {
        Step step = stepAfter(Fact.LOG_OUTDATED, List.of());
        if (step instanceof Step.SetAside) {
            var unused = actions.take(step);
        }
        return step instanceof Step.SetAside;
    }

    /** A member of another history with this member's IDs has called. */
    public void heardOtherCluster(ClusterMember sender, boolean leads, String what) {
        Fact event = leads ? Fact.OTHER_LEADER : Fact.OTHER_MEMBER;
        if (own.mode() == Mode.LIST) {
            if (leads) {
                own.set(event, true);
            }
        } else if (stepAfter(event, List.of()) instanceof Step.SetAside step && !givesUp.getAndSet(true)) {
            pipeline.guard().stop();
            // The member may have taken writes alone, which no later departure must replace.
            String reason = DataLayout.GIVEN_UP + "\n" + what + ". " + step.problem() + ". The other side is ";
            var unused = own.ask(sender.peerUrls())
                    .thenCompose(answers -> actions.take(new Step.SetAside(reason + Advice.side(sender, answers))));
        }
    }

    private Step stepAfter(Fact event, List<Answer> answers) {
        return Planner.next(own.view(member.membership().members(), answers, Set.of(event), null));
    }
}
