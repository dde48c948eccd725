package dev.quoin.deploy.remote;

import dev.quoin.api.deploy.ManagedBundles;
import dev.quoin.api.providers.Provider;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.format.SignedDeployment;
import dev.quoin.deploy.plan.ConfigurationReaders;
import dev.quoin.deploy.rollout.LocalState;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A member's answer to a new one: its deployment, and the bundles that provide a core service because of it.
 *
 * @param bundles those that the deployment has installed or configured. The list is not signed, and only makes the new member wait
 */
public record ClusterProviders(SignedDeployment signed, Outcome outcome, List<String> bundles) {

    static final String PAGE = "providers";

    static ClusterProviders of(LocalState state, ManagedBundles managed) throws DeployException {
        Content content = new ClusterProviders(state.signed(), state.outcome(), List.of()).content();
        Set<String> deployed = new HashSet<>(content.bundleNames());
        deployed.addAll(new ConfigurationReaders(managed.configurationPids())
                .ofAny(List.copyOf(content.configurations().keySet())));
        return new ClusterProviders(
                state.signed(),
                state.outcome(),
                managed.operations().providers().stream()
                        .filter(provider -> !provider.isOwn() && provider.ranking() > 0)
                        .map(Provider::bundle)
                        .filter(deployed::contains)
                        .distinct()
                        .toList());
    }

    /** Returns what a new member begins with. A rollout may still fail, and a member cannot go back from a provider's format. */
    public Content content() throws DeployException {
        Deployment deployment = signed.read();
        return outcome == Outcome.COMPLETE ? deployment.content() : deployment.previous();
    }
}
