package dev.quoin.operator.plan;

import dev.quoin.operator.plan.ClusterState.Flag;
import dev.quoin.operator.plan.ClusterState.Member;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Measures how long the members of one cluster have been unhealthy while it had a quorum. An outage between two passes
 * shows as a new Raft term. Nothing is stored, so a new operator process starts from zero, which only delays a
 * replacement.
 */
public final class UnhealthyTimer {
    private final Map<String, Instant> since = new HashMap<>();
    private long term;

    /**
     * Returns the state with the members whose time has run out.
     *
     * @param startupTimeout applies instead while a member's pod is starting. A restart of its container does not renew it
     */
    public ClusterState observe(
            ClusterState state, long raftTerm, Instant now, Duration timeout, Duration startupTimeout) {
        if (raftTerm != term) {
            since.clear();
            term = raftTerm;
        }
        Set<String> unhealthy = state.members().stream()
                .filter(member -> state.quorum() && !member.healthy())
                .map(Member::name)
                .collect(Collectors.toSet());
        since.keySet().retainAll(unhealthy);
        unhealthy.forEach(name -> since.putIfAbsent(name, now));
        return state.withTimedOut(state.members().stream()
                .filter(member -> now.isAfter(since.getOrDefault(member.name(), now)
                        .plus(state.is(member, Flag.STARTING) ? startupTimeout : timeout)))
                .map(Member::name)
                .collect(Collectors.toSet()));
    }
}
