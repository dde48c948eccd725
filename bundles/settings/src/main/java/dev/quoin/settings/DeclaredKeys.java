package dev.quoin.settings;

import dev.quoin.api.settings.SettingsCheck;
import dev.quoin.gocompat.flags.Spaces;
import java.util.Collections;
import java.util.Dictionary;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationPlugin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a component its keys as it declares them. Config Admin takes {@code Port} and {@code port} for one key, but a
 * component would miss the first, and use its default. It would also take every Boolean but {@code true} for false. The components of bundles that do not use Quoin are left alone.
 */
@Component(immediate = true)
public final class DeclaredKeys implements ConfigurationPlugin {
    private static final Logger LOG = LoggerFactory.getLogger(DeclaredKeys.class);

    private final BundleContext context;
    private final ServiceComponentRuntime runtime;

    @Activate
    public DeclaredKeys(BundleContext context, @Reference ServiceComponentRuntime runtime) {
        this.context = context;
        this.runtime = runtime;
    }

    @Override
    public void modifyConfiguration(ServiceReference<?> receiver, Dictionary<String, Object> properties) {
        Object factory = properties.get(ConfigurationAdmin.SERVICE_FACTORYPID);
        String pid = String.valueOf(factory == null ? properties.get(Constants.SERVICE_PID) : factory);
        if (pid.endsWith(SettingsCheck.EFFECTIVE) || Schema.PIDS.contains(pid)) {
            return;
        }
        asDeclared(pid, properties, defaults(pid));
    }

    static void asDeclared(String pid, Dictionary<String, Object> properties, Map<String, Object> defaults) {
        Set<String> declared = defaults.keySet();
        for (String written : Collections.list(properties.keys())) {
            String key = ContainerKeys.unmarked(written);
            if (declared.contains(written) || (!key.equals(written) && properties.get(key) != null)) {
                continue;
            }
            declared.stream()
                    .filter(key::equalsIgnoreCase)
                    .findFirst()
                    .ifPresent(name -> properties.put(name, properties.remove(written)));
        }
        defaults.forEach((key, initial) -> {
            if (initial instanceof Boolean && properties.get(key) instanceof String text) {
                properties.put(key, bool(pid, key, Spaces.strip(text), initial));
            }
        });
    }

    /** Takes the spellings of etcd's flags and of its configuration file. */
    private static Object bool(String pid, String key, String text, Object initial) {
        if (text.matches("(?i)true|t|yes|y|on|1")) {
            return true;
        }
        if (text.matches("(?i)false|f|no|n|off|0")) {
            return false;
        }
        if (!text.isEmpty()) {
            LOG.warn("bad setting in {}: {}: expected true or false (the default, {}, is in force)", pid, key, initial);
        }
        return initial;
    }

    /** The properties that the components of a PID declare: those with a default. */
    private Map<String, Object> defaults(String pid) {
        return List.of(context.getBundles()).stream()
                .filter(DeclaredKeys::usesQuoin)
                .flatMap(bundle -> runtime.getComponentDescriptionDTOs(bundle).stream())
                .filter(component -> List.of(component.configurationPid).contains(pid))
                .flatMap(component -> component.properties.entrySet().stream())
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, (first, second) -> first));
    }

    private static boolean usesQuoin(Bundle bundle) {
        return String.valueOf(bundle.getHeaders("").get(Constants.IMPORT_PACKAGE))
                .contains("dev.quoin.");
    }
}
