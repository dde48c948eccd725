package dev.quoin.server.membership;

import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/** Tells whether a cluster would keep its quorum if one more voter failed. */
public final class QuorumMargin {
    private QuorumMargin() {}

    /**
     * Returns a warning if the connected voters are no more than a quorum, or the empty string. A cluster of one member gets none, because
     * nobody expects it to outlast that member.
     *
     * @param members the voters and the learners
     * @param connected whether a member is this one or is connected to it
     */
    public static String warning(List<ClusterMember> members, LongPredicate connected) {
        List<ClusterMember> voters =
                members.stream().filter(member -> !member.learner()).toList();
        List<ClusterMember> missing =
                voters.stream().filter(voter -> !connected.test(voter.id())).toList();
        int quorum = voters.size() / 2 + 1;
        if (members.size() <= 1 || voters.size() - missing.size() > quorum) {
            return "";
        }
        String state = "the cluster cannot lose another voter: its quorum is " + quorum + " of " + voters.size();
        if (missing.isEmpty()) {
            return state + ". It needs three voters to outlast one";
        }
        String names = missing.stream().map(ClusterMember::describe).collect(Collectors.joining(" and "));
        return state + ", and this member has no connection to " + names.replaceAll("\\p{Cc}", " ")
                + ". Start the missing voters, or remove those that are gone for good";
    }
}
