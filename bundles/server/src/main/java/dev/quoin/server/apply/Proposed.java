package dev.quoin.server.apply;

import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The requests of this member's own clients that wait for their entry. */
public interface Proposed {

    /** The waiting request of this id as it was proposed, or null if no client of this member waits for it. */
    @Nullable
    InternalRaftRequest request(long id);

    /** Answers the waiting request. Called after the entry's transaction has ended. */
    void answer(long id, Outcome outcome);

    /** Answers a membership request, which was applied unless there is a refusal. */
    void answerConfChange(long id, Optional<String> refusal);

    /** Answers the waiting v2 request. */
    default void answerV2(long id, V2Outcome outcome) {
        answer(id, Outcome.NOTHING);
    }
}
