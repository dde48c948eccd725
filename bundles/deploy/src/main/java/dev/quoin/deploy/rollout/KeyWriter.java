package dev.quoin.deploy.rollout;

import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Peer;
import dev.quoin.deploy.plan.Rollout;
import dev.quoin.deploy.plan.RolloutPlanner;
import dev.quoin.deploy.rollout.ClusterAccess.View;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the two keys right while this member does not change. If a client deletes or overwrites them, the members thus restore
 * them from their verified copies within seconds. One thread uses it.
 */
final class KeyWriter {
    private static final Logger LOG = LoggerFactory.getLogger(KeyWriter.class);

    /** The time that other members get to accept a value of the key that this one refuses, perhaps for lack of a public key. */
    private static final long RESTORE_MILLIS = 2_000;

    private static final long NOT_WRONG = -1;

    private final StateStore store;
    private final ClusterAccess cluster;
    private final Documents documents;

    /** The revision at which the document's key was last seen to be wrong. */
    private long wrongRevision = NOT_WRONG;

    /** The time at which this member first saw that revision. */
    private long wrongSince;

    KeyWriter(StateStore store, ClusterAccess cluster, Documents documents) {
        this.store = store;
        this.cluster = cluster;
        this.documents = documents;
    }

    /** Gives up the member's turn, records the outcome, and restores the document. Returns whether nothing is left to do. */
    boolean update(View view, RolloutPlanner planner, long millis) throws IOException {
        boolean restores = isTimeToRestore(view, planner.others(), millis);
        Rollout rollout = planner.whileWaiting();
        // A member whose document is not the cluster's must not record its outcome there. It may only give up its turn.
        boolean mayWrite =
                restores || documents.isStored(view) || view.rollout().turn().equals(view.id());
        // The outcome is written first. A snapshot between the two writes would otherwise run a failed deployment.
        if (mayWrite && !rollout.equals(view.rollout()) && !cluster.replace(view, rollout)) {
            return false;
        }
        if (restores) {
            LOG.warn("{}; restoring it from this member's copy", documents.keyProblem(view));
            cluster.restore(view, store.get().signed());
        }
        return restores || wrongRevision == NOT_WRONG;
    }

    private boolean isTimeToRestore(View view, List<Peer> others, long millis) {
        if (!isKeyWrong(view, others)) {
            wrongRevision = NOT_WRONG;
            return false;
        } else if (wrongRevision != view.documentRevision()) {
            wrongSince = millis;
            wrongRevision = view.documentRevision();
        }
        return view.document().isEmpty() || millis - wrongSince >= RESTORE_MILLIS;
    }

    /** Returns whether the key lacks this member's verified document for this cluster, and no other member has a newer one. */
    private boolean isKeyWrong(View view, List<Peer> others) {
        Deployment own = documents.current();
        return !documents.isStored(view)
                && documents.unverified().isEmpty()
                && own.cluster().equals(view.cluster())
                && others.stream().noneMatch(peer -> peer.progress().serial() > own.serial());
    }
}
