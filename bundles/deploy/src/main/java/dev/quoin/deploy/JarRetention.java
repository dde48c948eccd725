package dev.quoin.deploy;

import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.remote.Candidates;
import dev.quoin.deploy.rollout.ClusterAccess;
import dev.quoin.deploy.rollout.LocalState;
import dev.quoin.deploy.rollout.StateStore;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps exactly the jars that this member or a peer may need. One thread uses it, and only between rollouts. */
final class JarRetention {
    private static final Logger LOG = LoggerFactory.getLogger(JarRetention.class);

    private final StateStore store;
    private final ClusterAccess cluster;
    private final Candidates candidates;

    /** The deployment whose jars this member has last tried to fetch. It tries once, because no peer may have them. */
    private long fetchedSerial;

    JarRetention(StateStore store, ClusterAccess cluster, Candidates candidates) {
        this.store = store;
        this.cluster = cluster;
        this.candidates = candidates;
    }

    /** Deletes the jars that neither this deployment nor a return from it needs, and fetches those that are missing. */
    void keepOnlyThoseOf(Deployment deployment) throws IOException {
        LocalState state = store.get();
        if (!state.joined()) {
            // The member does not know yet what its cluster runs.
            return;
        }
        List<Content> signed = Stream.concat(
                        Stream.of(deployment.content(), deployment.previous()), deployment.earlier().stream())
                .toList();
        candidates.deleteUnusedJars(
                Stream.concat(signed.stream(), Stream.of(state.undo().content()))
                        .toList());
        if (fetchedSerial != deployment.serial()) {
            fetchedSerial = deployment.serial();
            fetch(signed);
        }
    }

    /** A rollback must find its jars even after all members have been replaced, so each member also keeps those that it does not run. */
    private void fetch(List<Content> contents) throws IOException {
        List<Artifact> jars = contents.stream()
                .flatMap(content -> content.bundles().stream())
                .distinct()
                .toList();
        try {
            cluster.fetch(jars, text -> {});
        } catch (DeployException e) {
            LOG.info("this member cannot supply all jars for a rollback: {}", e.reason());
        }
    }
}
