package dev.quoin.deploy.local;

import dev.quoin.api.deploy.DeploymentGate;
import dev.quoin.deploy.rollout.ClientGate;
import java.util.Dictionary;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;

/** Registers the {@link DeploymentGate} at the first call, and then changes its properties. One thread calls it. */
public final class GateRegistration implements DeploymentGate, ClientGate {
    private record State(String reason, List<String> requiredFilters, boolean active, List<String> changing) {
        Dictionary<String, Object> properties() {
            return FrameworkUtil.asDictionary(Map.of(
                    WAITING_FOR,
                    reason,
                    REQUIRED_FILTERS,
                    requiredFilters.toArray(String[]::new),
                    ACTIVE,
                    active,
                    CHANGING,
                    changing.toArray(String[]::new)));
        }
    }

    private final BundleContext context;
    private final Services services;
    private @Nullable ServiceRegistration<?> registration;
    private State state = new State("", List.of(), false, List.of());

    public GateRegistration(BundleContext context, Services services) {
        this.context = context;
        this.services = services;
    }

    @Override
    public void demand(String reason, List<String> requiredFilters, boolean active) {
        publish(new State(reason, requiredFilters, active, state.changing()));
    }

    /** It must not be called before {@link #demand}, or the gate would at first let all requests pass. */
    @Override
    public void holdFilters(List<String> bundles) {
        publish(new State(state.reason(), state.requiredFilters(), state.active(), bundles));
    }

    private void publish(State next) {
        services.requireRunning();
        if (registration == null) {
            registration = context.registerService(DeploymentGate.class, this, next.properties());
        } else if (!next.equals(state)) {
            registration.setProperties(next.properties());
        }
        state = next;
    }

    public void unregister() {
        if (registration != null) {
            registration.unregister();
        }
    }
}
