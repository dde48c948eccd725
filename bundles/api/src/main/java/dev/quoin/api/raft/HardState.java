package dev.quoin.api.raft;

/**
 * The state that a member must persist in addition to its log (paper Figure 2, "persistent state"). As in etcd, it
 * includes the commit index, whose stored value may lag behind.
 *
 * @param term the latest term this member has seen
 * @param vote the candidate that received this member's vote in {@code term}, or {@link Raft#NONE}
 * @param commit the highest index known to be committed; never beyond the last entry written
 */
public record HardState(long term, long vote, long commit) {

    /** The state of a member that has never run. */
    public static final HardState EMPTY = new HardState(0, Raft.NONE, 0);

    /** Returns whether this state equals {@link #EMPTY}. */
    public boolean isEmpty() {
        return term == 0 && vote == Raft.NONE && commit == 0;
    }
}
