package dev.quoin.server.admission;

import dev.quoin.api.auth.AuthStore;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.server.AuthRequests;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.bootstrap.Booted;
import dev.quoin.server.bootstrap.Bootstrap;
import dev.quoin.server.concurrent.MemberExecutors;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.config.MembershipFiles;
import dev.quoin.server.service.MemberContext;
import dev.quoin.server.service.RequestPipeline;
import dev.quoin.server.service.cluster.Promotions;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the rest of the server knows of {@code --members} and {@code --join}. For a member with neither, it only answers the others. */
public final class AutomaticMembership {

    /** The interval at which a learner checks whether it votes. */
    public static final long PROMOTION_MILLIS = SelfPromotion.STEP_MILLIS;

    private final MemberContext member;
    private final OwnState own;
    private final Admissions admissions;
    private final Departures departures;
    private final OwnHistory history;
    private final ReachCheck reach;
    private final UnlistedVoters unlisted;
    private final StartCheck startCheck;
    private final OwnMembership ownMembership;
    private final MemberExecutors.Timer timer;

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
            Promotions promotions,
            AuthStore auth,
            Booted booted,
            Listener listener)
            throws IOException {
        this.member = member;
        MembershipFiles files = new MembershipFiles(
                member.options().directory(), member.dependencies().disk());
        own = new OwnState(member, auth, files, booted.isJustRestored());
        admissions = new Admissions(member, pipeline, promotions, own);
        departures = new Departures(member, pipeline, own, files, listener);
        history = new OwnHistory(member, pipeline, own, departures, listener);
        reach = new ReachCheck(member, own);
        unlisted = new UnlistedVoters(member, pipeline.connections(), own, admissions);
        startCheck = new StartCheck(member, own, files, history, booted);
        ownMembership = new OwnMembership(member, pipeline, own, departures, history, reach, startCheck);
        timer = pipeline.timer();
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

    static boolean isEnabled(MemberOptions options, MemberDependencies dependencies) {
        return options.isListed() || dependencies.discovery().joinSettings().isSet();
    }

    /** Throws if this member's ID is in use elsewhere. Call it before the transport opens. */
    public void checkStart() throws IOException, BootException {
        startCheck.run();
    }

    /** Returns whether Raft may get the other members' messages. Any thread. */
    public boolean takesMessages() {
        return startCheck.takesMessages();
    }

    public void start(BooleanSupplier caughtUp) {
        own.start(caughtUp);
        ownMembership.start();
        if (member.options().isListed()) {
            timer.every(OwnMembership.ROUND_MILLIS, unlisted::check);
        }
    }

    /** Reports that the member has applied an entry of its own from this start. The listener learns when it may serve. */
    public void caughtUp() {
        history.caughtUp();
        if (!history.hasDecided()) {
            ownMembership.askSoon();
        }
    }

    /** Returns whether the member has caught up, and knows whether it is {@link #apart}. Any thread. */
    public boolean hasDecided() {
        return history.hasDecided();
    }

    /** Returns why the member serves no client although it may have a leader, or the empty string. Any thread. */
    public String apart() {
        Standing standing = history.standing();
        return standing.serves() ? "" : standing.reason();
    }

    /** Returns where the cluster differs from the list although this member can serve, or the empty string. Any thread. */
    public String warning() {
        Standing standing = history.standing();
        return Stream.of(unlisted.warning(), standing.serves() ? standing.reason() : "")
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; "));
    }

    public void stop() {
        ownMembership.stop();
    }

    /** Answers another member's request, and returns false if it is not for this package. Runs on an event loop. */
    public boolean answer(HttpRequest request, HttpResponder responder, AuthRequests auth) {
        switch (request.path()) {
            case PeerState.PATH -> own.handle(request, responder);
            case PeerSurvey.JOIN_PATH -> admissions.handle(request, responder, auth);
            case ReachCheck.PATH -> reach.handle(request, responder);
            default -> {
                return false;
            }
        }
        return true;
    }

    /** Returns whether the member looks after its own membership. */
    public boolean isActive() {
        return ownMembership.isActive();
    }

    /** Returns why the cluster cannot count on this member's vote, or the empty string. Any thread. */
    public String problem() {
        return ownMembership.problem();
    }

    /** Returns whether the member votes, and needs no further call to have joined. Any thread. */
    public boolean hasJoined() {
        return ownMembership.hasJoined();
    }

    /** Lets a removed member join anew unless an operator has removed it, and otherwise runs {@code stayOut}. */
    public void afterRemoval(Runnable stayOut) {
        departures.afterRemoval(stayOut);
    }

    public void toldOfRemoval(long sender) {
        departures.toldOfRemoval(sender);
    }

    /** The log lacks entries that this member has acknowledged. Returns whether the member joins anew. */
    public boolean logIsOutdated() {
        return departures.logIsOutdated();
    }

    /** Without a list, a single voter stops for a cluster that has a quorum and counts it as a member. Among several, it is unknown who is right. */
    public void heardOtherLeader(String what) {
        if (member.options().isListed()) {
            history.heardOtherLeader();
        } else if (member.loop().leading() && member.membership().voters().size() == 1) {
            departures.obsolete(what);
        }
    }
}
