package dev.quoin.server.admission;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.http.Responses;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.service.MemberContext;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** The {@link PeerState} of a running member, and its way to ask for those of the listed members. Any thread. */
final class OwnState {
    private final MemberContext member;
    private final List<ClusterMember> founders;
    private final Map<String, String> listedUrls;
    private final PeerSurvey survey;
    private final long process;
    private volatile BooleanSupplier ready = () -> false;

    OwnState(MemberContext member, List<ClusterMember> founders) {
        this.member = member;
        this.founders = founders;
        listedUrls = member.options().listedUrls();
        survey = new PeerSurvey(member.peers(), member.options().inquiryTimeout());
        process = member.clock().nanos() ^ Long.reverse(member.clock().wallMillis());
    }

    void start(BooleanSupplier serves) {
        ready = serves;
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
                membership.removal(subject));
    }

    boolean serves() {
        return ready.getAsBoolean();
    }

    boolean votes() {
        return serves() && member.membership().voters().stream().anyMatch(voter -> voter.id() == member.id());
    }

    boolean admits() {
        return member.options().isListed() && votes();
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

    boolean isPeer(PeerState state) {
        return state.hasData()
                && state.clusterId() == member.clusterId()
                && state.self().id() != member.id();
    }
}
