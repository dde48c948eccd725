package dev.quoin.server.bootstrap;

import dev.quoin.api.raft.HardState;
import dev.quoin.server.config.MemberState;

/**
 * Raises the commit index at a start to the backend's applied index. A hard state that changes only the commit index is not
 * synced, so after a crash the backend may be ahead of it. Those entries were committed all the same, and a leader that did not
 * know so could neither apply them again nor send a snapshot until a majority had confirmed them.
 *
 * <p>If the backend was fetched from another member, the local log may hold other entries, so an index up to
 * {@link MemberState#rebuiltTo} proves nothing.
 */
final class AppliedCommit {

    private AppliedCommit() {}

    /**
     * {@code state} with {@code applied} as its commit index, if that is higher and was applied from this log.
     *
     * @param last the log's last index
     */
    static HardState raised(HardState state, long last, long applied, long rebuiltTo) {
        boolean ownLogs = applied <= last && applied > rebuiltTo;
        return ownLogs && applied > state.commit() ? new HardState(state.term(), state.vote(), applied) : state;
    }
}
