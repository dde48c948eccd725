package dev.quoin.deploy;

import dev.quoin.api.providers.DeployedProviders;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.plan.Change;
import dev.quoin.deploy.plan.ChangePlanner;
import dev.quoin.deploy.remote.ClusterProviders;
import dev.quoin.deploy.remote.MemberCluster;
import dev.quoin.deploy.rollout.BundleAccess;
import dev.quoin.deploy.rollout.Installation;
import dev.quoin.deploy.rollout.StateStore;
import dev.quoin.deploy.rollout.Trust;
import dev.quoin.os.FailureText;
import dev.quoin.rpc.etcdserverpb.Member;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Installs the bundles and configurations of the cluster's deployment on a new member before that has a log, if a provider is among
 * them. The member's first turn then finds them in place, and does the rest. The loop's thread calls {@link #step}.
 */
final class FirstInstallation implements DeployedProviders {

    private static final Logger LOG = LoggerFactory.getLogger(FirstInstallation.class);

    private static final Duration RETRY = Duration.ofSeconds(2);

    private record Question(String cluster, List<Member> members, CompletableFuture<Boolean> answer) {}

    private final StateStore store;
    private final MemberCluster cluster;
    private final Installation installation;
    private final Trust trust;
    private final boolean optional;

    private volatile @Nullable Question question;
    private volatile String awaited = "";
    private volatile boolean memberWaits;
    private volatile boolean finished;
    private long nextAttempt = System.nanoTime();

    /** @param optional whether the member goes on without the providers after a failure */
    FirstInstallation(
            StateStore store, MemberCluster cluster, Installation installation, Trust trust, boolean optional) {
        this.store = store;
        this.cluster = cluster;
        this.installation = installation;
        this.trust = trust;
        this.optional = optional;
    }

    @Override
    public CompletableFuture<Boolean> areMissing(long clusterId, Map<Long, List<String>> peerUrls) {
        if (finished || store.get().joined() || !awaited.isEmpty()) {
            return CompletableFuture.completedFuture(!awaited.isEmpty());
        }
        List<Member> members = peerUrls.entrySet().stream()
                .map(member -> Member.newBuilder()
                        .setID(member.getKey())
                        .addAllPeerURLs(member.getValue())
                        .build())
                .toList();
        String name = cluster.clusterName().isEmpty() ? Long.toHexString(clusterId) : cluster.clusterName();
        Question asked = new Question(name, members, new CompletableFuture<>());
        question = asked;
        return asked.answer();
    }

    @Override
    public String awaited() {
        String text = awaited;
        if (!text.isEmpty()) {
            memberWaits = true;
        }
        return text;
    }

    /** Answers the member's question, or installs what it waits for. */
    void step() {
        Question asked = question;
        if (asked == null || finished || (!awaited.isEmpty() && !memberWaits) || System.nanoTime() - nextAttempt < 0) {
            return;
        }
        String names = "";
        try {
            Optional<ClusterProviders> found = newest(cluster.peers().providers(asked.members()));
            if (found.isPresent()) {
                names = ": " + String.join(", ", found.get().bundles());
                awaited = WAITING + names;
                if (!memberWaits) {
                    asked.answer().complete(true);
                    return;
                }
                install(found.get(), asked);
            }
        } catch (DeployException | IOException e) {
            String reason = e instanceof DeployException refusal ? refusal.reason() : FailureText.of(e);
            if (!optional) {
                awaited = WAITING + names + " (" + reason + ")";
                asked.answer().complete(true);
                nextAttempt = System.nanoTime() + RETRY.toNanos();
                return;
            }
            LOG.warn("the member starts without the deployed providers, because of --deploy-optional: {}", reason);
        }
        finished = true;
        awaited = "";
        asked.answer().complete(false);
    }

    /** Returns the answer of a member that has the newest deployment, if that has providers. */
    private static Optional<ClusterProviders> newest(List<ClusterProviders> answers) throws DeployException {
        ClusterProviders best = null;
        long bestRank = -1;
        for (ClusterProviders answer : answers) {
            // A member that knows how a rollout has ended is ahead of one that does not.
            long rank = 2 * answer.signed().read().serial() + (answer.outcome() == Outcome.ROLLING ? 0 : 1);
            if (rank > bestRank || (rank == bestRank && !answer.bundles().isEmpty())) {
                best = answer;
                bestRank = rank;
            }
        }
        return Optional.ofNullable(best).filter(answer -> !answer.bundles().isEmpty());
    }

    private void install(ClusterProviders found, Question asked) throws DeployException, IOException {
        Deployment deployment = trust.admitToRun(found.signed(), asked.cluster(), 0);
        Content whole = found.content();
        Content content = new Content(whole.bundles(), whole.configurations(), List.of(), "");
        BundleAccess bundles = installation.bundles();
        bundles.limitSteps(Duration.ofMillis(deployment.trial().stepMillis()), () -> false);
        cluster.fetchFrom(asked.members(), bundles.inventory().applicable(content), LOG::debug);
        ChangePlanner planner = new ChangePlanner(content, store.get().managed());
        store.save(store.get().beginningWith(content));
        installation
                .configurations()
                .write(content, installation.configurations().outdated(content));
        for (Change change : planner.plan(bundles.inventory(), bundles)) {
            bundles.apply(change, BundleAccess.Swap.NONE, false, LOG::debug);
        }
        if (!planner.outstanding(bundles.inventory()).isEmpty()) {
            throw new DeployException("another operation has interrupted their installation");
        }
        LOG.info("installed the providers of deployment {}: {}", deployment.serial(), found.bundles());
    }

    /** Ends the member's wait for an answer, because this bundle stops. */
    void close() {
        Question asked = question;
        if (asked != null) {
            // The member begins its start again, and asks the bundle's next version.
            asked.answer().complete(true);
        }
    }
}
