package dev.quoin.config;

import java.io.IOException;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationEvent;
import org.osgi.service.cm.ConfigurationListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the cluster's configurations to Config Admin. A private property tells them from those that were made locally. */
final class LocalConfigurations implements ConfigurationListener {
    private static final Logger LOG = LoggerFactory.getLogger(LocalConfigurations.class);
    private static final String MARK = ".quoin.config";
    private static final String ANY_LOCATION = "?";

    private final ConfigurationAdmin admin;
    private final Map<String, JsonConfiguration> handled = new HashMap<>();

    LocalConfigurations(ConfigurationAdmin admin) {
        this.admin = admin;
    }

    /** Afterwards the marked configurations are these. One that fails is logged, and tried again at the next call. */
    synchronized void replaceAll(Map<String, JsonConfiguration> wanted) {
        handled.keySet().retainAll(wanted.keySet());
        wanted.forEach(this::apply);
        try {
            Configuration[] marked = admin.listConfigurations("(" + MARK + "=*)");
            for (Configuration configuration : marked == null ? new Configuration[0] : marked) {
                String pid = configuration.getPid();
                if (!wanted.containsKey(pid)) {
                    configuration.delete();
                    LOG.info("deleted the configuration {}", pid);
                }
            }
        } catch (IOException | InvalidSyntaxException | RuntimeException e) {
            LOG.error("cannot delete the configurations that the cluster no longer has: {}", e.toString());
        }
    }

    /** The cluster's configuration takes the place of one that is deleted locally. */
    @Override
    public synchronized void configurationEvent(ConfigurationEvent event) {
        if (event.getType() == ConfigurationEvent.CM_DELETED) {
            JsonConfiguration wanted = handled.remove(event.getPid());
            if (wanted != null) {
                apply(event.getPid(), wanted);
            }
        }
    }

    private void apply(String pid, JsonConfiguration configuration) {
        try {
            if (!configuration.equals(handled.get(pid))) {
                write(pid, configuration);
                handled.put(pid, configuration);
            }
        } catch (IOException | RuntimeException e) {
            // Its message may hold a value.
            LOG.error(
                    "Config Admin does not take the configuration {}: {}",
                    pid,
                    e.getClass().getName());
        }
    }

    private void write(String pid, JsonConfiguration wanted) throws IOException {
        String[] parts = pid.split("~", 2);
        Configuration configuration = parts.length == 1
                ? admin.getConfiguration(pid, ANY_LOCATION)
                : admin.getFactoryConfiguration(parts[0], parts[1], ANY_LOCATION);
        Dictionary<String, Object> present = configuration.getProperties();
        if (present != null && present.get(MARK) == null && !wanted.force()) {
            LOG.warn("kept the local configuration {}; to replace it, add \":configurator:policy\": \"force\"", pid);
            return;
        }
        Map<String, Object> properties = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        properties.putAll(wanted.properties());
        properties.put(MARK, "true");
        configuration.updateIfDifferent(FrameworkUtil.asDictionary(properties));
    }
}
