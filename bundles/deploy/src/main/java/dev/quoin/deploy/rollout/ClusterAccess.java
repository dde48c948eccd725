package dev.quoin.deploy.rollout;

import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Peer;
import dev.quoin.deploy.format.SignedDeployment;
import dev.quoin.deploy.plan.Rollout;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** The cluster as one member sees it. The methods block, and throw {@link IOException} while the member does not serve. */
public interface ClusterAccess {
    /**
     * The member's identity, and its copy of the two keys.
     *
     * @param cluster the name for which documents must be signed
     * @param document the value of {@link Deployment#KEY}, or the empty string
     */
    record View(
            String cluster,
            String id,
            String name,
            boolean learner,
            String leader,
            String document,
            long documentRevision,
            Rollout rollout,
            long rolloutRevision) {}

    View view() throws IOException;

    /** Asks all other members for their progress. Those in {@code expected} are known to follow deployments. */
    List<Peer> others(List<String> expected) throws IOException;

    /** Returns the text of a peer's signed document, which is not verified yet. */
    String documentOf(Peer peer) throws IOException;

    /**
     * Writes {@link Rollout#KEY}, and returns false if it has changed since the view. A learner, and a cluster that is out of space,
     * cannot write. The result is then true, and only the order of the members keeps them from changing together.
     */
    boolean replace(View view, Rollout rollout) throws IOException;

    /** Writes {@link Deployment#KEY}, unless it has changed since the view or this member cannot write. */
    void restore(View view, SignedDeployment signed) throws IOException;

    /** Fetches from other members those of the jars that this one lacks, and throws if some are nowhere to be had. */
    void fetch(List<Artifact> jars, Consumer<String> progress) throws DeployException, IOException;
}
