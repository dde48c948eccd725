package dev.quoin.deploy;

import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.deploy.ManagedBundles;
import dev.quoin.api.peer.PeerTransports;
import dev.quoin.api.server.Member;
import dev.quoin.api.settings.SettingsCheck;
import dev.quoin.common.datadir.EngineNames;
import dev.quoin.deploy.local.Services;
import java.util.List;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/**
 * Gives {@link DeployWiring} its services. Whatever a deployment can update is a dynamic reference, so that the update does not
 * deactivate this component.
 */
@Component(
        service = {},
        immediate = true,
        configurationPid = "dev.quoin.member" + SettingsCheck.EFFECTIVE,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class DeployComponent {
    private final Services services;
    private final DeployWiring wiring;

    @Activate
    public DeployComponent(BundleContext context, @Reference ConfigurationAdmin admin, DeployConfig config) {
        Bundle framework = context.getBundle(Constants.SYSTEM_BUNDLE_ID);
        services = new Services(
                () -> (framework.getState() & (Bundle.STARTING | Bundle.ACTIVE)) == 0,
                engine -> engineBundles(context, engine));
        wiring = new DeployWiring(context, admin, services, config);
    }

    private static List<String> engineBundles(BundleContext context, String engine) {
        try {
            return context.getServiceReferences(BackendFactory.class, null).stream()
                    .filter(service -> service.getProperty(BackendFactory.NAME) instanceof String name
                            && EngineNames.same(engine, name))
                    .flatMap(service -> Stream.ofNullable(service.getBundle()))
                    .map(Bundle::getSymbolicName)
                    .toList();
        } catch (InvalidSyntaxException e) {
            throw new AssertionError("there is no filter", e);
        }
    }

    @Activate
    void start() {
        wiring.start();
    }

    @Deactivate
    void stop() throws InterruptedException {
        wiring.stop();
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindMember(Member member) {
        services.member.set(member);
    }

    void unbindMember(Member member) {
        services.member.compareAndSet(member, null);
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindBundles(ManagedBundles bundles) {
        services.bundles.set(bundles);
    }

    void unbindBundles(ManagedBundles bundles) {
        services.bundles.compareAndSet(bundles, null);
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindPeers(PeerTransports peers) {
        services.peers.set(peers);
    }

    void unbindPeers(PeerTransports peers) {
        services.peers.compareAndSet(peers, null);
    }
}
