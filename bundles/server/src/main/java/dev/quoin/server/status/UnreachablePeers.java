package dev.quoin.server.status;

import dev.quoin.api.status.Problem;
import dev.quoin.server.membership.ClusterMember;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts the questions in a row that each other member has not answered at its peer URLs. Any thread.
 *
 * <p>Raft does not show a wrong peer URL, because such a member gets its messages over the connections that it opens itself. But nobody
 * can send it a snapshot, or forward a lease's renewal to it when it leads.
 */
final class UnreachablePeers {
    /** A member that restarts, or a busy network, misses one or two. */
    static final int MISSES_UNTIL_PROBLEM = 3;

    private final Map<Long, Integer> misses = new ConcurrentHashMap<>();

    void asked(long id, boolean answered) {
        if (answered) {
            misses.remove(id);
        } else {
            misses.merge(id, 1, (earlier, one) -> Math.min(earlier + one, MISSES_UNTIL_PROBLEM));
        }
    }

    /** Whether the member has missed the last question, and so should get the next one soon. */
    boolean isSuspect(long id) {
        return misses.containsKey(id);
    }

    void retain(List<ClusterMember> members) {
        misses.keySet().retainAll(members.stream().map(ClusterMember::id).toList());
    }

    List<Problem> problems(List<ClusterMember> members) {
        return members.stream()
                .filter(member -> misses.getOrDefault(member.id(), 0) >= MISSES_UNTIL_PROBLEM)
                .map(member -> Problem.Code.PEER_UNREACHABLE.with(member.name() + " does not answer at its peer URL "
                        + String.join(", ", member.peerUrls())
                        + "; start it, or check its --listen-peer-urls and the network"))
                .toList();
    }
}
