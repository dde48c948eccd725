package dev.quoin.deploy;

import dev.quoin.api.server.Member;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Progress;
import dev.quoin.deploy.local.Services;
import dev.quoin.deploy.rollout.ClusterAccess;
import dev.quoin.deploy.rollout.Documents;
import dev.quoin.deploy.rollout.Reconciler;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the {@link Reconciler} again and again until this bundle stops, and does the chores in between.
 *
 * <p>An idle member reads the keys locally twice a second, and asks its peers every ten seconds.
 */
final class DeployLoop {
    private static final Logger LOG = LoggerFactory.getLogger(DeployLoop.class);

    // The pauses between two steps. Clients wait for the first step that succeeds, so that of a starting member is the
    // shortest.
    private static final long STARTING_MILLIS = 20;
    private static final long ROLLING_MILLIS = 200;
    private static final long IDLE_MILLIS = 500;

    private static final Duration CHORES_INTERVAL = Duration.ofSeconds(5);

    private final Services services;
    private final Reconciler reconciler;
    private final Documents documents;
    private final ClusterAccess cluster;
    private final DeployStatus status;
    private final JarRetention jars;
    private final FirstInstallation first;
    private long nextChores = System.nanoTime();

    DeployLoop(
            Services services,
            Reconciler reconciler,
            Documents documents,
            ClusterAccess cluster,
            DeployStatus status,
            JarRetention jars,
            FirstInstallation first) {
        this.services = services;
        this.reconciler = reconciler;
        this.documents = documents;
        this.cluster = cluster;
        this.status = status;
        this.jars = jars;
        this.first = first;
    }

    void run() {
        try {
            while (!services.isStopping()) {
                services.pause(step());
            }
        } finally {
            first.close();
        }
    }

    /** Runs on a second thread, because a step can block for minutes, and a rollback must not wait for it. */
    void watchForNewerDecisions() {
        while (!services.isStopping()) {
            try {
                services.pause(IDLE_MILLIS);
                reconciler.abandonIfOvertaken();
            } catch (DeployException | IOException | RuntimeException e) {
                LOG.debug("cannot tell whether the change in progress is still wanted: {}", e.toString());
            }
        }
    }

    /** Makes one step, and returns the milliseconds until the next. */
    private long step() {
        try {
            first.step();
            boolean continuesAtOnce = reconciler.tick();
            if (!continuesAtOnce && System.nanoTime() - nextChores >= 0) {
                nextChores = System.nanoTime() + CHORES_INTERVAL.toNanos();
                doChores();
            }
            status.setError("");
            if (continuesAtOnce) {
                return 0;
            }
            boolean idle = reconciler.isSettled() || reconciler.progress().phase() == Progress.Phase.BLOCKED;
            return idle ? IDLE_MILLIS : ROLLING_MILLIS;
        } catch (IOException | RuntimeException | LinkageError e) {
            services.requireRunning();
            Member member = services.member.get();
            if (member == null || !member.serving()) {
                // The keys cannot be read before the member serves, so this failure is expected.
                return STARTING_MILLIS;
            } else if (status.setError(e.toString())) {
                LOG.warn("a step of the deployment failed, and is repeated", e);
            }
            return IDLE_MILLIS;
        }
    }

    private void doChores() throws IOException {
        String keyProblem = documents.keyProblem(cluster.view());
        status.refresh(keyProblem);
        // A document in the key that this member cannot verify may need the jars that were restored with it.
        if (reconciler.isSettled() && keyProblem.isEmpty()) {
            jars.keepOnlyThoseOf(documents.current());
        }
    }
}
