package dev.quoin.launcher.framework;

import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.flags.Refusal.Form;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;

/** Writes configurations to Config Admin, by reflection, because its interface is loaded inside the framework. */
public final class ConfigurationWriter implements ConfigurationWatcher.Target {
    private static final String SERVICE = "org.osgi.service.cm.ConfigurationAdmin";
    private static final String CONFIGURATION = "org.osgi.service.cm.Configuration";
    /** Any bundle may receive the configuration. */
    private static final String ANY_LOCATION = "?";

    /** Components read these PIDs with a suffix, once they are checked. The launcher has checked its flags already. */
    private static final String CHECKED = "dev\\.quoin\\.(member|endpoint|proxy\\.\\w+)";

    private static final String EFFECTIVE = ".effective";

    private final BundleContext context;

    public ConfigurationWriter(BundleContext context) {
        this.context = context;
    }

    @Override
    public void write(Map<String, Map<String, Object>> configurations) throws Refusal {
        Map<String, Map<String, Object>> all = new TreeMap<>(configurations);
        if (all.containsKey("dev.quoin.encryption")) {
            all.computeIfPresent("dev.quoin.endpoint", (_, properties) -> withSealedKeys(properties));
        }
        Map.copyOf(all).forEach((pid, properties) -> {
            if (pid.matches(CHECKED)) {
                all.put(pid + EFFECTIVE, properties);
            }
        });
        for (Map.Entry<String, Map<String, Object>> entry : all.entrySet()) {
            change(
                    entry.getKey(),
                    (type, configuration) -> type.getMethod("update", Dictionary.class)
                            .invoke(configuration, FrameworkUtil.asDictionary(entry.getValue())));
        }
    }

    /** Tells the listeners not to write the key of a self-signed certificate in clear text. */
    private static Map<String, Object> withSealedKeys(Map<String, Object> endpoint) {
        Map<String, Object> completed = new TreeMap<>(endpoint);
        if (Objects.equals(endpoint.get("auto-tls"), true) || Objects.equals(endpoint.get("peer-auto-tls"), true)) {
            completed.put("quoin.encrypted", true);
        }
        return completed;
    }

    @Override
    public void delete(String pid, Map<String, Object> properties) throws Refusal {
        change(pid, (type, configuration) -> {
            if (type.getMethod("getProperties").invoke(configuration) instanceof Dictionary<?, ?> present
                    && withoutPids(FrameworkUtil.asMap(present)).equals(withoutPids(properties))) {
                type.getMethod("delete").invoke(configuration);
            }
        });
    }

    /** Config Admin sets these properties itself. */
    private static Map<Object, Object> withoutPids(Map<?, ?> properties) {
        Map<Object, Object> rest = new HashMap<>(properties);
        rest.keySet().removeAll(Set.of("service.pid", "service.factoryPid", "service.bundleLocation"));
        return rest;
    }

    private interface Change {
        void apply(Class<?> type, Object configuration) throws ReflectiveOperationException;
    }

    private void change(String pid, Change change) throws Refusal {
        Object admin = NamedService.find(context, SERVICE)
                .<Object>map(context::getService)
                .orElseThrow(() -> new Refusal(
                        Form.FATAL,
                        "none of the chosen features installs Config Admin;"
                                + " add the feature server to etc/features.cfg or QUOIN_FEATURES"));
        try {
            ClassLoader loader = admin.getClass().getClassLoader();
            Class<?> adminType = Class.forName(SERVICE, false, loader);
            String[] parts = pid.split("~", 2);
            Object configuration = parts.length == 1
                    ? adminType
                            .getMethod("getConfiguration", String.class, String.class)
                            .invoke(admin, pid, ANY_LOCATION)
                    : adminType
                            .getMethod("getFactoryConfiguration", String.class, String.class, String.class)
                            .invoke(admin, parts[0], parts[1], ANY_LOCATION);
            change.apply(Class.forName(CONFIGURATION, false, loader), configuration);
        } catch (ReflectiveOperationException e) {
            throw new Refusal(
                    Form.FATAL,
                    "Config Admin refuses the configuration " + pid + ": "
                            + Objects.requireNonNullElse(e.getCause(), e));
        }
    }
}
