package dev.quoin.server.raft;

import dev.quoin.api.raft.Raft;
import dev.quoin.api.raft.RaftRole;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;

/**
 * The followers that recently took half an election time-out or more to acknowledge an entry. A follower gets entries before the
 * leader begins to write them, so on equally slow disks it can be ahead of the leader without being faster. Raft's thread.
 */
final class SlowFollowers {

    /** For how many election time-outs a late acknowledgement is remembered. */
    private static final int REMEMBERED_TIMEOUTS = 3;

    private final int electionTicks;

    /** The last index of the log at each of the last ticks, oldest first. */
    private final Queue<Long> lastIndexes = new ArrayDeque<>();

    private final Map<Long, Long> lateAtTick = new HashMap<>();
    private long ticks;

    SlowFollowers(int electionTicks) {
        this.electionTicks = electionTicks;
    }

    void tick(Raft raft) {
        ticks++;
        lateAtTick.values().removeIf(tick -> ticks - tick > (long) REMEMBERED_TIMEOUTS * electionTicks);
        if (raft.softState().role() != RaftRole.LEADER) {
            lastIndexes.clear();
            return;
        }
        lastIndexes.add(raft.lastIndex());
        if (lastIndexes.size() > electionTicks / 2) {
            long due = lastIndexes.remove();
            raft.status().progress().forEach((member, progress) -> {
                if (progress.match() < due) {
                    lateAtTick.put(member, ticks);
                }
            });
        }
    }

    boolean contains(long member) {
        return lateAtTick.containsKey(member);
    }
}
