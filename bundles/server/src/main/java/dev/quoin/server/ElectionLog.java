package dev.quoin.server;

import dev.quoin.api.raft.Raft;
import dev.quoin.api.raft.RaftRole;
import dev.quoin.api.raft.SoftState;
import dev.quoin.server.membership.MemberIds;
import java.util.function.Consumer;

/**
 * Writes the lines of etcd's Raft library on changes of role and leader, which log parsers match. Raft's thread.
 *
 * <p>They follow from the states that Raft reports. A campaign that is repeated without a change of role is not logged again.
 */
final class ElectionLog {

    private final String self;
    private final Consumer<String> log;
    private SoftState before = new SoftState(Raft.NONE, RaftRole.FOLLOWER);
    private long termBefore;

    ElectionLog(long memberId, Consumer<String> log) {
        this.self = MemberIds.hex(memberId);
        this.log = log;
    }

    void changed(SoftState now, long term) {
        if (now.role() != before.role() || term != termBefore) {
            roleChanged(now.role(), term);
        }
        if (now.leader() != before.leader()) {
            write("raft.node: " + self + " " + leaderChange(now.leader()), term);
        }
        before = now;
        termBefore = term;
    }

    private void roleChanged(RaftRole role, long term) {
        if (before.role() == RaftRole.FOLLOWER && role != RaftRole.FOLLOWER) {
            write(self + " is starting a new election", role == RaftRole.PRE_CANDIDATE ? term : term - 1);
        }
        if (role == RaftRole.LEADER && before.role() != RaftRole.CANDIDATE) {
            // The only voter wins within one step.
            write(self + " became candidate", term);
        }
        String name =
                switch (role) {
                    case FOLLOWER -> "follower";
                    case PRE_CANDIDATE -> "pre-candidate";
                    case CANDIDATE -> "candidate";
                    case LEADER -> "leader";
                };
        write(self + " became " + name, term);
    }

    private String leaderChange(long leader) {
        if (before.leader() == Raft.NONE) {
            return "elected leader " + MemberIds.hex(leader);
        }
        String former = MemberIds.hex(before.leader());
        return leader == Raft.NONE
                ? "lost leader " + former
                : "changed leader from " + former + " to " + MemberIds.hex(leader);
    }

    private void write(String event, long term) {
        log.accept(event + " at term " + term);
    }
}
