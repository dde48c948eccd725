package dev.quoin.deploy.remote;

import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.Check;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.DeployMethods;
import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Sha256;
import dev.quoin.deploy.format.SignedDeployment;
import dev.quoin.deploy.local.Inspector;
import dev.quoin.deploy.rollout.Documents;
import dev.quoin.deploy.rollout.Trust;
import dev.quoin.os.FailureText;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The signed documents that commands have recently offered. Only their jars may be uploaded. Thread-safe. */
public final class Candidates {
    private static final Logger LOG = LoggerFactory.getLogger(Candidates.class);
    private static final int ENTRIES_MAX = 8;
    private static final Duration LIFETIME = Duration.ofMinutes(10);

    private final MemberCluster cluster;
    private final Documents documents;
    private final Trust trust;
    private final Inspector inspector;
    private final Executor checker;

    // Guarded by this.
    private final Map<String, Deployment> offered = new LinkedHashMap<>();
    private final Map<String, AtomicReference<Check>> checks = new LinkedHashMap<>();
    private long lastUse;

    public Candidates(MemberCluster cluster, Documents documents, Trust trust, Inspector inspector, Executor checker) {
        this.cluster = cluster;
        this.documents = documents;
        this.trust = trust;
        this.inspector = inspector;
        this.checker = checker;
    }

    /** Verifies a document, and permits its jars. */
    Deployment offer(SignedDeployment signed) throws DeployException, IOException {
        Deployment deployment = trust.admit(signed, cluster.view().cluster(), 0);
        long accepted = documents.current().serial();
        if (deployment.serial() <= accepted) {
            throw new DeployException("another rollout came first: the member has accepted deployment " + accepted
                    + "; see 'quoin deploy status', and repeat the command when that has ended");
        }
        remember(offered, signed.digest(), deployment);
        return deployment;
    }

    private synchronized <T> void remember(Map<String, T> map, String key, T value) {
        lastUse = System.nanoTime();
        map.put(key, value);
        if (map.size() > ENTRIES_MAX) {
            map.remove(map.keySet().iterator().next());
        }
    }

    synchronized Artifact named(String sha256) throws DeployException {
        lastUse = System.nanoTime();
        return offeredJars()
                .filter(jar -> jar.sha256().equals(sha256))
                .findFirst()
                .orElseThrow(() -> new DeployException(
                        "no signed deployment that this member was offered names the jar; repeat the command"));
    }

    /** Deletes the jars that neither a candidate nor one of these contents names. */
    public synchronized void deleteUnusedJars(List<Content> used) throws IOException {
        if (System.nanoTime() - lastUse > LIFETIME.toNanos()) {
            offered.clear();
            checks.clear();
        }
        cluster.jars()
                .retain(Stream.concat(offeredJars(), used.stream().flatMap(content -> content.bundles().stream()))
                        .map(Artifact::sha256)
                        .collect(Collectors.toSet()));
    }

    private Stream<Artifact> offeredJars() {
        return offered.values().stream().flatMap(deployment -> deployment.content().bundles().stream());
    }

    /** Starts this member's check in the background unless it has been started, and returns its state. */
    Check check(DeployMethods.CheckQuery query) throws IOException {
        try {
            Content content = offer(query.signed()).content();
            return Objects.requireNonNull(
                    started(Sha256.of(query.id()) + query.signed().digest(), content)
                            .get());
        } catch (DeployException e) {
            return Check.refused(e.reason());
        }
    }

    private synchronized AtomicReference<Check> started(String key, Content content) {
        AtomicReference<Check> known = checks.get(key);
        if (known != null) {
            return known;
        }
        AtomicReference<Check> state = new AtomicReference<>(Check.running("checking"));
        checker.execute(() -> state.set(run(content, text -> state.set(Check.running(text)))));
        remember(checks, key, state);
        return state;
    }

    private Check run(Content content, Consumer<String> progress) {
        try {
            cluster.fetch(content.bundles(), progress);
            progress.accept("checking");
            return new Check(Check.State.PASSED, inspector.check(content));
        } catch (DeployException | IOException | CancellationException e) {
            return Check.refused(FailureText.of(e));
        } catch (RuntimeException | LinkageError e) {
            LOG.error("failed to check a deployment", e);
            return Check.refused(e + "; see the member's log");
        }
    }
}
