package dev.quoin.deploy.local;

import dev.quoin.api.deploy.DeploymentGate;
import java.util.Dictionary;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;

/** Registers the {@link DeploymentGate} at the first call, and then changes its properties. One thread calls it. */
public final class GateRegistration implements DeploymentGate {
    private final BundleContext context;
    private @Nullable ServiceRegistration<?> registration;
    private String lastReason = "";
    private List<String> lastFilters = List.of();
    private boolean lastActive;
    private List<String> changing = List.of();
    private List<String> lastChanging = List.of();

    public GateRegistration(BundleContext context) {
        this.context = context;
    }

    public void set(String reason, List<String> requiredFilters, boolean active) {
        Dictionary<String, Object> properties = FrameworkUtil.asDictionary(Map.of(
                WAITING_FOR,
                reason,
                REQUIRED_FILTERS,
                requiredFilters.toArray(String[]::new),
                ACTIVE,
                active,
                DeploymentGate.CHANGING,
                changing.toArray(String[]::new)));
        if (registration == null) {
            registration = context.registerService(DeploymentGate.class, this, properties);
        } else if (!reason.equals(lastReason)
                || !requiredFilters.equals(lastFilters)
                || active != lastActive
                || !changing.equals(lastChanging)) {
            registration.setProperties(properties);
        }
        lastReason = reason;
        lastFilters = requiredFilters;
        lastActive = active;
        lastChanging = changing;
    }

    /** Sets the bundles for whose filters requests wait. It must not be called before {@link #set}. */
    void hold(List<String> bundles) {
        changing = bundles;
        set(lastReason, lastFilters, lastActive);
    }

    public void unregister() {
        if (registration != null) {
            registration.unregister();
        }
    }
}
