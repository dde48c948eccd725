package dev.quoin.deploy.rollout;

import dev.quoin.deploy.plan.Rollout;
import dev.quoin.deploy.plan.RolloutPlanner;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a member that does not change writes to the two keys.
 *
 * <p>If a client deletes or overwrites the keys, the members thus restore them from their verified copies within
 * seconds.
 */
record KeyUpkeep(StateStore store, ClusterAccess cluster, Documents documents) {
    private static final Logger LOG = LoggerFactory.getLogger(KeyUpkeep.class);

    /** Gives up the member's turn, records the outcome, and restores the document. Returns whether nothing is left to do. */
    boolean run(ClusterAccess.View view, RolloutPlanner planner, long millis) throws IOException {
        boolean restores = documents.needsRestoring(view, planner.others(), millis);
        Rollout left = planner.whileWaiting();
        boolean mayWrite =
                restores || documents.isStored(view) || view.rollout().turn().equals(view.id());
        // The outcome comes first, or a cluster that is restored from a snapshot would run a deployment that has
        // failed.
        if (mayWrite && !left.equals(view.rollout()) && !cluster.replace(view, left)) {
            return false;
        }
        if (restores) {
            LOG.warn("{}; restoring it from this member's copy", documents.keyProblem(view));
            cluster.restore(view, store.get().signed());
        }
        return restores || !documents.awaitsRestoring();
    }
}
