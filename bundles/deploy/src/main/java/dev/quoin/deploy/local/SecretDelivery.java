package dev.quoin.deploy.local;

import java.util.Dictionary;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.service.cm.ConfigurationPlugin;

/**
 * Keeps the configurations that have a secret in memory, and fills them in when Config Admin delivers them.
 *
 * <p>Config Admin stores none of their properties, but a condition that is never met. So if a plugin starts before this bundle, SCR does not
 * activate its component, and any other receiver gets neither a stand-in nor a part of its settings.
 */
final class SecretDelivery implements ConfigurationPlugin {
    /** The property by which a configuration sets the condition of a component, from Declarative Services 1.5 on. */
    static final String CONDITION = "osgi.ds.satisfying.condition.target";

    static final String UNMET = "(osgi.condition.id=quoin.deploy.secrets)";

    /** The properties by PID, for at most the configurations of the current and the next deployment. */
    private final Map<String, Map<String, Object>> configurations = new ConcurrentHashMap<>();

    /** Returns the one instance. It stays registered until the bundle stops, so a change of the member's settings restarts no plugin. */
    static synchronized SecretDelivery of(BundleContext context) {
        ServiceReference<SecretDelivery> known = context.getServiceReference(SecretDelivery.class);
        if (known != null) {
            SecretDelivery delivery = context.getService(known);
            context.ungetService(known);
            return delivery;
        }
        SecretDelivery delivery = new SecretDelivery();
        context.registerService(
                new String[] {ConfigurationPlugin.class.getName(), SecretDelivery.class.getName()}, delivery, null);
        return delivery;
    }

    /** Returns whether these stored properties stand for a configuration that is kept in memory. */
    static boolean isWithheld(Map<String, Object> stored) {
        return UNMET.equals(stored.get(CONDITION));
    }

    Map<String, Object> get(String pid) {
        return configurations.getOrDefault(pid, Map.of());
    }

    void put(String pid, Map<String, Object> properties) {
        configurations.put(pid, properties);
    }

    void remove(String pid) {
        configurations.remove(pid);
    }

    @Override
    public void modifyConfiguration(@Nullable ServiceReference<?> receiver, Dictionary<String, Object> properties) {
        Map<String, Object> kept = configurations.get(String.valueOf(properties.get(Constants.SERVICE_PID)));
        // Karaf's commands name no receiver, and they save what they get to a file.
        if (receiver != null && kept != null && UNMET.equals(properties.get(CONDITION))) {
            properties.remove(CONDITION);
            kept.forEach((key, value) -> properties.put(key, value instanceof String[] list ? list.clone() : value));
        }
    }
}
