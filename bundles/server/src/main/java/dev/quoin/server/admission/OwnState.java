package dev.quoin.server.admission;

import dev.quoin.api.auth.AuthStore;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.raft.LogPosition;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.server.bootstrap.StateChecks;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.config.MembershipFiles;
import dev.quoin.server.http.Responses;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.Fork;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.membership.PeerUrls;
import dev.quoin.server.membership.WriteCounters;
import dev.quoin.server.service.MemberContext;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The {@link PeerState} of a running member, and its way to ask for those of the listed members. Any thread. */
final class OwnState {
    private static final int BODY_BYTES_MAX = 64 << 10;
    private static final int URLS_MAX = 16;

    private final MemberContext member;
    private final AuthStore auth;
    private final List<Fork> forks;
    private final List<ClusterMember> founders;
    private final Map<String, String> listedUrls;
    private final PeerSurvey survey;
    private final long process;
    private volatile BooleanSupplier ready = () -> false;
    private volatile boolean admitting;

    /** Listing a large v2 directory is expensive, so that is done only until it has succeeded. */
    private volatile boolean hadV2Data;

    OwnState(MemberContext member, AuthStore auth, MembershipFiles files, boolean restored) throws IOException {
        this.member = member;
        this.auth = auth;
        founders = files.founders(member.clusterId());
        listedUrls = member.options().listedUrls();
        survey = new PeerSurvey(member.peers(), member.options().inquiryTimeout());
        process = member.clock().nanos() ^ Long.reverse(member.clock().wallMillis());
        if (restored && member.options().isListed() && files.forks().isEmpty()) {
            files.setForks(List.of(restoreFork()));
        }
        forks = files.forks();
    }

    /** Members that were restored as one cluster have one history. Copies that were each restored as a cluster of one do not. */
    private Fork restoreFork() {
        WriteCounters writes = writes();
        long checksum = member.keyValues().runningHash().liveHigh();
        boolean alone = member.membership().members().size() == 1;
        long id = alone ? member.dependencies().random().nextLong() : checksum + writes.revision();
        LogPosition end = member.loop().logEnd();
        return new Fork(id, member.id(), end.term(), end.index(), writes, checksum, List.of());
    }

    void start(BooleanSupplier caughtUp) {
        ready = caughtUp;
    }

    /** Answers {@link PeerState#PATH}. */
    void handle(HttpRequest request, HttpResponder responder) {
        if (!Responses.refusedMethod(request, responder)) {
            String id = request.parameter("id");
            responder.respond(
                    200,
                    Responses.JSON,
                    get(id.matches("[0-9a-f]{1,16}") ? Long.parseUnsignedLong(id, 16) : 0)
                            .json());
        }
    }

    /** Returns the state that another process has posted about itself, or responds with a refusal and returns null. */
    @Nullable
    PeerState claim(HttpRequest request, HttpResponder responder) {
        if (Responses.refusedMethod(request, responder, "POST")) {
            return null;
        }
        PeerState claim = request.body().length > BODY_BYTES_MAX
                ? null
                : PeerState.parse(request.body()).orElse(null);
        if (claim == null
                || claim.self().id() == 0
                || !claim.self().started()
                || claim.self().peerUrls().size() > URLS_MAX
                || !PeerUrls.valid(claim.self().peerUrls(), member.membership().clusterVersion())) {
            Responses.refuse(responder, 400, Map.of(), "the request has no valid member ID, name and peer URLs");
            return null;
        }
        return claim;
    }

    PeerState get(long subject) {
        MemberOptions options = member.options();
        Membership membership = member.membership();
        return new PeerState(
                new ClusterMember(
                        member.id(),
                        options.advertisePeerUrls(),
                        membership.learner(member.id()),
                        options.name(),
                        List.of()),
                options.initialClusterToken(),
                admits() ? PeerState.Phase.ADMITTING : PeerState.Phase.RUNNING,
                process,
                member.clusterId(),
                membership.clusterVersion(),
                member.loop().leader(),
                membership.members(),
                founders,
                membership.removal(subject),
                details());
    }

    private PeerState.Details details() {
        LogPosition end = member.loop().logEnd();
        boolean appliedAll = member.applied().get() >= end.index();
        String forceRequest =
                member.options().directory().forceRequest().toAbsolutePath().toString();
        return new PeerState.Details(
                end.term(), end.index(), appliedAll, isCaughtUp(), writes(), forks, listedUrls, forceRequest);
    }

    WriteCounters writes() {
        V2Store tree = member.tree();
        hadV2Data = hadV2Data || StateChecks.holdsV2Data(tree);
        return new WriteCounters(member.keyValues().revision(), auth.state().revision(), hadV2Data ? tree.index() : 0);
    }

    /** Returns the names of this member and of the voters that it is connected to. */
    Set<String> connectedNames() {
        Set<String> names = new HashSet<>(Set.of(member.options().name()));
        for (ClusterMember voter : member.membership().voters()) {
            if (voter.id() != member.id() && member.transport().activeSince(voter.id()) != 0) {
                names.add(voter.name());
            }
        }
        return names;
    }

    void admit(boolean now) {
        admitting = now;
    }

    boolean isCaughtUp() {
        return ready.getAsBoolean();
    }

    boolean votes() {
        return isCaughtUp() && member.membership().voters().stream().anyMatch(voter -> voter.id() == member.id());
    }

    boolean admits() {
        return member.options().isListed() && admitting && votes();
    }

    /** Returns whether the member has {@code --members} or {@code --join}. */
    boolean joinsByItself() {
        return AutomaticMembership.isEnabled(member.options(), member.dependencies());
    }

    boolean isThisProcess(PeerState state) {
        return state.runs(member.clusterId(), member.id()) && state.process() == process;
    }

    Map<String, String> listedUrls() {
        return listedUrls;
    }

    PeerSurvey survey() {
        return survey;
    }

    /** Returns the states of the listed members that answer. */
    CompletableFuture<List<PeerState>> askListed() {
        return survey.states(listedUrls.values(), member.id());
    }

    /** The state must be the answer to a question about this member. */
    boolean isApartFrom(PeerState state) {
        return get(state.self().id()).isApartFrom(state);
    }

    /** Returns whether a state is that of another member of this history. */
    boolean isPeer(PeerState state) {
        return state.hasData() && state.self().id() != member.id() && !isApartFrom(state);
    }
}
