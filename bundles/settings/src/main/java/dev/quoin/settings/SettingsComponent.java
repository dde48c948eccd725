package dev.quoin.settings;

import dev.quoin.api.settings.SettingsCheck;
import java.util.ArrayList;
import java.util.Dictionary;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ManagedService;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/** Receives the configurations that users write. */
@Component(immediate = true)
public final class SettingsComponent implements SettingsCheck {
    private final ConfigAdminStore store;
    private final EffectiveSettings settings;
    private final List<ServiceRegistration<?>> receivers = new ArrayList<>();
    private boolean closed;

    @Activate
    public SettingsComponent(@Reference ConfigurationAdmin admin) {
        store = new ConfigAdminStore(admin);
        settings = new EffectiveSettings(store);
    }

    @Activate
    void activate(BundleContext context) {
        for (String pid : Schema.PIDS) {
            ManagedService receiver = properties -> updated(pid, properties, context);
            receivers.add(context.registerService(
                    ManagedService.class, receiver, FrameworkUtil.asDictionary(Map.of(Constants.SERVICE_PID, pid))));
        }
    }

    private synchronized void updated(String pid, @Nullable Dictionary<String, ?> properties, BundleContext context) {
        // Config Admin may deliver what it had queued before the receivers were unregistered.
        if (!closed) {
            settings.updated(
                    pid,
                    properties == null
                            ? null
                            : FormerKarafDefault.keep(
                                    store.withPlaceholders(pid, ContainerKeys.without(properties)),
                                    context::getProperty));
        }
    }

    @Deactivate
    void deactivate() {
        synchronized (this) {
            closed = true;
        }
        receivers.forEach(ServiceRegistration::unregister);
    }

    @Override
    public List<String> problems() {
        return settings.problems();
    }
}
