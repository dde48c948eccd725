package dev.quoin.server.bootstrap;

import dev.quoin.api.raft.HardState;
import dev.quoin.server.config.MemberState;

/**
 * What a member's backend tells of the commit index. A hard state that moves it only is not synced, so a crash may leave a
 * backend that has applied more than the log says is committed. It was committed all the same, and a leader that did not
 * know could neither apply it again nor send its state to others before a majority has told it so.
 *
 * <p>The log of a member whose backend came from another one need not have had the same entries, so an index up to
 * {@link MemberState#rebuiltTo} proves nothing.
 */
final class AppliedCommit {

    private AppliedCommit() {}

    /**
     * A hard state with the commit index that is known.
     *
     * @param last the log's last index
     */
    static HardState raised(HardState state, long last, long applied, long rebuiltTo) {
        boolean ownLogs = applied <= last && applied > rebuiltTo;
        return ownLogs && applied > state.commit() ? new HardState(state.term(), state.vote(), applied) : state;
    }
}
