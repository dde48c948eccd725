package dev.quoin.server.admission;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.server.AuthRequests;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.bootstrap.Booted;
import dev.quoin.server.bootstrap.Bootstrap;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.config.MembershipFiles;
import dev.quoin.server.service.MemberContext;
import dev.quoin.server.service.RequestPipeline;
import dev.quoin.server.service.cluster.Promotions;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** What the rest of the server knows of {@code --members} and {@code --join}. For a member with neither, it only answers the others. */
public final class AutomaticMembership {

    /** The interval at which a learner checks whether it votes. */
    public static final long PROMOTION_MILLIS = SelfPromotion.STEP_MILLIS;

    private final MemberContext member;
    private final OwnState own;
    private final Admissions admissions;
    private final Departures departures;
    private final OwnMembership ownMembership;

    /** Carries out what this package decides about a run of the member. Any thread. */
    public interface Listener {

        /** The member has learned that it was removed from its cluster. */
        void removed();

        /** The member has to close all its files, and open its data directory anew. */
        void reopen();

        void failed(Throwable cause);
    }

    public AutomaticMembership(MemberContext member, RequestPipeline pipeline, Promotions promotions, Listener listener)
            throws IOException {
        this.member = member;
        MembershipFiles files = new MembershipFiles(
                member.options().directory(), member.dependencies().disk());
        own = new OwnState(member, files.founders(member.clusterId()));
        admissions = new Admissions(member, pipeline, promotions, own);
        departures = new Departures(member, pipeline, own, files, listener);
        ownMembership = new OwnMembership(member, pipeline, own, departures);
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

    /** Throws if this member runs elsewhere already. Call it before the transport opens. */
    public static void refuseDuplicate(Booted booted, MemberOptions options, MemberDependencies dependencies)
            throws IOException {
        new ObsoleteData(options, dependencies).refuseDuplicate(booted);
    }

    static boolean isEnabled(MemberOptions options, MemberDependencies dependencies) {
        return options.isListed() || dependencies.discovery().joinSettings().isSet();
    }

    public void start(BooleanSupplier caughtUp) {
        own.start(caughtUp);
        ownMembership.start();
    }

    public void stop() {
        ownMembership.stop();
    }

    /** Answers another member's request, and returns false if it is not for this package. Runs on an event loop. */
    public boolean answer(HttpRequest request, HttpResponder responder, AuthRequests auth) {
        switch (request.path()) {
            case PeerState.PATH -> own.handle(request, responder);
            case PeerSurvey.JOIN_PATH -> admissions.handle(request, responder, auth);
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

    /** A single voter gives way to a cluster that has a quorum and counts it as a member. Among several voters, it is unknown who is right. */
    public void heardOtherLeader(String what) {
        if (member.loop().leading() && member.membership().voters().size() == 1) {
            departures.obsolete(what);
        }
    }
}
