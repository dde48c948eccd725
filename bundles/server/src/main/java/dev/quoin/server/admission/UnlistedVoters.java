package dev.quoin.server.admission;

import dev.quoin.gocompat.admission.AdmissionPlanner;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.Connections;
import dev.quoin.server.membership.MemberInquiry;
import dev.quoin.server.service.MemberContext;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the voters that the operator has taken out of {@code --members}. The leader does that for a voter that is silent, and that no
 * running voter lists. A running voter without a list counts as listing all. Any thread.
 */
final class UnlistedVoters {
    private static final Logger LOG = LoggerFactory.getLogger(UnlistedVoters.class);

    private final MemberContext member;
    private final Connections connections;
    private final OwnState own;
    private final Admissions admissions;
    private CompletableFuture<?> round = CompletableFuture.allOf();

    UnlistedVoters(MemberContext member, Connections connections, OwnState own, Admissions admissions) {
        this.member = member;
        this.connections = connections;
        this.own = own;
        this.admissions = admissions;
    }

    /** Names the voters that this member does not list, or returns the empty string. */
    String warning() {
        List<ClusterMember> unlisted = unlisted();
        return unlisted.isEmpty()
                ? ""
                : "the quorum still counts "
                        + unlisted.stream().map(ClusterMember::describe).collect(Collectors.joining(" and "))
                        + ", which --members does not list; such a voter is removed when no running voter lists it, and it has been silent for "
                        + AdmissionPlanner.LOST_AFTER.toSeconds() + " s" + quorumAdvice(unlisted.size());
    }

    /** A removal needs a quorum of the voters before it. */
    private String quorumAdvice(int unlisted) {
        int voters = member.membership().voters().size();
        if (voters == 2) {
            return ". Stopping one of two voters would end the quorum, so run 'etcdctl member remove' for it instead";
        }
        return 2 * unlisted < voters
                ? ""
                : ". Stop only one of them at a time, because the listed voters are no quorum yet";
    }

    /** Called periodically, on the timer's thread. */
    void check() {
        List<ClusterMember> silent = unlisted().stream()
                .filter(voter -> !connections.reachable(voter.id()))
                .toList();
        if (silent.isEmpty() || !round.isDone() || !member.loop().leading() || !own.admits()) {
            return;
        }
        round = listsOfRunningVoters()
                .thenCompose(lists -> CompletableFuture.allOf(silent.stream()
                        .filter(voter -> lists.stream().noneMatch(list -> lists(list, voter)))
                        .map(this::remove)
                        .toArray(CompletableFuture<?>[]::new)));
    }

    private CompletableFuture<Void> remove(ClusterMember voter) {
        return admissions
                .removeIfLost(voter, AdmissionPlanner.LOST_AFTER, " is not listed")
                .exceptionally(obstacle -> {
                    LOG.debug("{}", PeerSurvey.text(obstacle));
                    return null;
                });
    }

    /** The list of a voter that runs and does not tell it is empty. */
    private CompletableFuture<List<Map<String, String>>> listsOfRunningVoters() {
        return MemberInquiry.askOthers(
                        member.membership().voters(),
                        member.id(),
                        voter -> own.survey()
                                .ask(voter.peerUrls(), member.id())
                                .thenApply(answers -> listOf(voter, answers)))
                .thenApply(lists -> List.copyOf(lists.values()));
    }

    private Optional<Map<String, String>> listOf(ClusterMember voter, List<PeerSurvey.Answer> answers) {
        boolean runs = connections.reachable(voter.id()) || answers.stream().anyMatch(PeerSurvey.Answer::isStarting);
        return answers.stream()
                .flatMap(answer -> answer.state().stream())
                .filter(state -> state.runs(member.clusterId(), voter.id()))
                .findFirst()
                .map(state -> state.details().listed())
                .or(() -> runs ? Optional.of(Map.of()) : Optional.empty());
    }

    private List<ClusterMember> unlisted() {
        return member.membership().voters().stream()
                .filter(voter -> voter.id() != member.id() && !lists(own.listedUrls(), voter))
                .toList();
    }

    /** A name stands for one voter. Two have the same one after a copy was started with another member's disk. */
    private boolean lists(Map<String, String> list, ClusterMember voter) {
        if (list.isEmpty() || !voter.started()) {
            return list.isEmpty() || !Collections.disjoint(list.values(), voter.peerUrls());
        }
        return list.containsKey(voter.name())
                && (connections.reachable(voter.id())
                        || member.membership().voters().stream()
                                .noneMatch(other ->
                                        other.name().equals(voter.name()) && connections.reachable(other.id())));
    }
}
