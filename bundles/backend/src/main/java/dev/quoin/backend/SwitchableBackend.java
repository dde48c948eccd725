package dev.quoin.backend;

import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.env.Disk;
import dev.quoin.api.forwarding.ForwardingStores;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.metrics.RelayedMeters;
import dev.quoin.api.providers.CoreService;
import dev.quoin.api.settings.SettingsCheck;
import dev.quoin.api.storage.Stores;
import dev.quoin.backend.buffer.Batching;
import dev.quoin.backend.buffer.StoreMeters;
import dev.quoin.backend.directory.StoreDirectory;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/**
 * Offers the active backend while the engine that it needs is installed. The service is registered by hand, because the
 * references are dynamic: a second engine must change nothing, and the loss of the one in use must stop the member.
 */
@Component(
        service = {},
        configurationPid = BackendConfig.PID + SettingsCheck.EFFECTIVE,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Capability(namespace = "osgi.service", attribute = SwitchableBackend.OFFERED)
@Capability(namespace = "osgi.service", attribute = SwitchableBackend.MOVES)
public final class SwitchableBackend {

    static final String OFFERED = "objectClass:List<String>=\"dev.quoin.api.backend.ActiveBackend\"";
    static final String MOVES =
            "objectClass:List<String>=\"dev.quoin.api.backend.Backends,dev.quoin.api.trial.EngineSwitch\"";

    /** A member closes its store during a deactivation, which must end within five seconds. */
    private static final long CLOSE_MILLIS_MAX = 4_000;

    private final Disk disk;
    private final RelayedMeters relay = new RelayedMeters();
    private final ActiveStore active;
    private final ServiceRegistrar registrar;

    @Activate
    public SwitchableBackend(
            BundleContext context, @Reference Disk disk, @Reference Stores stores, BackendConfig config) {
        this.disk = disk;
        EngineRegistry offer = new EngineRegistry(null, isOwn(disk) ? stores : withoutFiles(stores));
        this.active =
                new ActiveStore(disk, offer, new StoreMeters(relay), batching(config), config.storage$_$backend());
        active.copyRate(config.backend$_$copy$_$rate());
        active.diskSettings().set(config.quota$_$backend$_$bytes(), !config.unsafe$_$no$_$fsync());
        active.closeWithin(CLOSE_MILLIS_MAX);
        this.registrar = new ServiceRegistrar(context, offer, active, directory(config));
        registrar.start();
    }

    /**
     * The files of another member's store are received through the disk, and then read by the engine past it. So with a third party's
     * disk they are not asked for.
     */
    private static Stores withoutFiles(Stores stores) {
        return new ForwardingStores() {
            @Override
            protected Stores delegate() {
                return stores;
            }

            @Override
            public boolean keepsFileFormat() {
                return false;
            }
        };
    }

    private static boolean isOwn(Disk disk) {
        Bundle bundle = FrameworkUtil.getBundle(disk.getClass());
        return bundle != null && CoreService.DISK.ownBundle().equals(bundle.getSymbolicName());
    }

    @Modified
    void modified(BackendConfig config) {
        active.copyRate(config.backend$_$copy$_$rate());
        active.diskSettings().set(config.quota$_$backend$_$bytes(), !config.unsafe$_$no$_$fsync());
        active.configure(batching(config), config.storage$_$backend());
        registrar.directory(directory(config));
    }

    private StoreDirectory directory(BackendConfig config) {
        return StoreDirectory.ofMember(disk, config.data$_$dir(), config.name());
    }

    private static Batching batching(BackendConfig config) {
        return Batching.of(config.backend$_$batch$_$interval(), config.backend$_$batch$_$limit());
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindFactory(BackendFactory factory) {
        registrar.add(factory);
    }

    void unbindFactory(BackendFactory factory) {
        registrar.remove(factory);
    }

    /** Dynamic, so that starting or stopping the metrics bundle does not close the store. */
    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindMeters(Meters made) {
        relay.bind(made);
    }

    void unbindMeters(Meters made) {
        relay.unbind(made);
    }

    @Deactivate
    void close() {
        registrar.close();
    }
}
