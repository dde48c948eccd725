package dev.quoin.config;

import dev.quoin.config.StateFile.Section;
import java.io.IOException;
import java.util.Collection;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationEvent;
import org.osgi.service.cm.ConfigurationListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the cluster's configurations to Config Admin, each with the digest of its properties in a private property. A
 * configuration is the cluster's while that digest is right. Any other is local: it is never deleted, and replaced only by force.
 * Not even force replaces a deployed one.
 *
 * <p>So a configuration is local if it comes from the framework itself, if somebody has edited it there, or if Karaf
 * has saved it to a file, even with the cluster's values. A local change after a forced value stays until the key has
 * another value.
 */
final class LocalConfigurations implements ConfigurationListener {
    static final String MARK = ".quoin.config";

    private static final Logger LOG = LoggerFactory.getLogger(LocalConfigurations.class);
    private static final String ANY_LOCATION = "?";

    /** The mark of releases that kept no digest. */
    private static final String MARK_WITHOUT_DIGEST = "true";

    private final ConfigurationAdmin admin;
    private final StateFile state;
    private final Report report;
    private final Map<String, Report.State> outcomes = new HashMap<>();
    private Map<String, JsonConfiguration> wanted = Map.of();

    /**
     * For each forced value that was applied, the digest of its text, and after a space that of the local configuration which it
     * replaced. That one is replaced again, because a file brings it back at each start; a later local change stays.
     */
    private final Map<String, String> forced;

    LocalConfigurations(ConfigurationAdmin admin, StateFile state, Report report) {
        this.admin = admin;
        this.state = state;
        this.report = report;
        forced = new HashMap<>(state.get(Section.FORCED));
    }

    /** Afterwards the cluster's configurations are these. One that fails is logged, and tried again at the next call. */
    synchronized void replaceAll(Map<String, JsonConfiguration> next) {
        Map<String, JsonConfiguration> former = wanted;
        wanted = next;
        outcomes.keySet().retainAll(next.keySet());
        forced.keySet().retainAll(next.keySet());
        next.forEach((pid, configuration) -> {
            if (!configuration.equals(former.get(pid)) || outcomes.get(pid) == Report.State.FAILED) {
                outcomes.remove(pid);
                apply(pid, configuration);
            }
        });
        try {
            Configuration[] marked = admin.listConfigurations("(" + MARK + "=*)");
            for (Configuration configuration : marked == null ? new Configuration[0] : marked) {
                String pid = configuration.getPid();
                if (!next.containsKey(pid)) {
                    deleteUnlessLocal(configuration, former.containsKey(pid));
                }
            }
        } catch (IOException | InvalidSyntaxException | RuntimeException e) {
            LOG.error("cannot delete the configurations that the cluster no longer has: {}", e.toString());
        }
        publish();
    }

    private void deleteUnlessLocal(Configuration configuration, boolean keyJustDeleted) throws IOException {
        String pid = configuration.getPid();
        Map<String, Object> present = properties(configuration);
        if (Digests.of(present).equals(present.get(MARK))) {
            configuration.delete();
            LOG.info("deleted the configuration {}", pid);
        } else if (keyJustDeleted) {
            LOG.warn("kept the configuration {}, whose key was deleted, because it was changed locally", pid);
        }
    }

    /** Notes a local change. The cluster's configuration takes the place of one that is deleted locally. */
    @Override
    public synchronized void configurationEvent(ConfigurationEvent event) {
        // A deployment's PID also decides over the keys with its targeted PIDs.
        String base = DeployedPids.base(event.getPid());
        wanted.forEach((pid, configuration) -> {
            Report.State before = outcomes.get(pid);
            if (pid.equals(event.getPid())
                    || (pid.startsWith(base) && new DeployedPids(Set.of(event.getPid())).outrank(pid))) {
                apply(pid, configuration);
            }
            if (outcomes.get(pid) != before) {
                publish();
            }
        });
    }

    private void publish() {
        state.set(Section.FORCED, forced);
        state.save();
        report.outcomes(outcomes);
    }

    private void apply(String pid, JsonConfiguration configuration) {
        try {
            if (DeployedPids.read(admin).outrank(pid)) {
                yieldToDeployment(pid);
                return;
            }
            Report.State outcome = write(pid, configuration) ? Report.State.APPLIED : Report.State.LOCAL;
            if (outcomes.put(pid, outcome) != outcome && outcome == Report.State.LOCAL) {
                LOG.warn(
                        "kept the local configuration {}; to replace it, delete it, or put a new value with"
                                + " \":configurator:policy\": \"force\"",
                        pid);
            }
        } catch (IOException | InvalidSyntaxException | RuntimeException e) {
            outcomes.put(pid, Report.State.FAILED);
            // Its message may hold a value.
            LOG.error(
                    "Config Admin does not take the configuration {}: {}",
                    pid,
                    e.getClass().getName());
        }
    }

    private void yieldToDeployment(String pid) throws IOException, InvalidSyntaxException {
        if (outcomes.put(pid, Report.State.LOCAL) != Report.State.LOCAL) {
            LOG.warn(
                    "ignored the key of the configuration {}, which the signed deployment sets; change it with quoin deploy",
                    pid);
        }
        Configuration[] marked = admin.listConfigurations("(" + MARK + "=*)");
        for (Configuration configuration : marked == null ? new Configuration[0] : marked) {
            if (configuration.getPid().equals(pid)) {
                deleteUnlessLocal(configuration, false);
            }
        }
    }

    /** Returns false if a local configuration stays. */
    private boolean write(String pid, JsonConfiguration value) throws IOException {
        String[] parts = pid.split("~", 2);
        Configuration configuration = parts.length == 1
                ? admin.getConfiguration(pid, ANY_LOCATION)
                : admin.getFactoryConfiguration(parts[0], parts[1], ANY_LOCATION);
        Map<String, Object> present = properties(configuration);
        String found = Digests.of(present);
        String digest = Digests.of(value.properties());
        boolean local = !present.isEmpty()
                && !found.equals(present.get(MARK))
                && !(MARK_WITHOUT_DIGEST.equals(present.get(MARK)) && found.equals(digest));
        String text = value.force() ? Digests.of(value.text()) + " " : "";
        String earlier = forced.getOrDefault(pid, "");
        boolean firstForce = value.force() && !earlier.startsWith(text);
        // The mark tells an edit that sets the replaced values again from the replaced file itself.
        String replaced = found + present.getOrDefault(MARK, "");
        if (local && !firstForce && !(value.force() && earlier.equals(text + replaced))) {
            return false;
        }
        // Once for each value: the event of an update must not cause another, whatever Config Admin converts.
        boolean otherForm = outcomes.get(pid) != Report.State.APPLIED && !sameForm(value.properties(), present);
        if (otherForm || !found.equals(digest) || !digest.equals(present.get(MARK))) {
            Map<String, Object> properties = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            properties.putAll(value.properties());
            properties.put(MARK, digest);
            configuration.update(FrameworkUtil.asDictionary(properties));
        }
        if (firstForce) {
            // Without a local configuration now, the one that an earlier value replaced may still come back.
            forced.put(pid, text + (local ? replaced : earlier.substring(earlier.indexOf(' ') + 1)));
        } else if (!value.force()) {
            forced.remove(pid);
        }
        return true;
    }

    /** A digest is the same for a single value, an array of any type and a collection. */
    private static boolean sameForm(Map<String, Object> properties, Map<String, Object> present) {
        return properties.entrySet().stream().allMatch(entry -> {
            Object other = present.get(entry.getKey());
            return entry.getValue() instanceof Collection
                    ? other instanceof Collection
                    : entry.getValue().getClass().isInstance(other);
        });
    }

    /** Empty if the configuration was never updated; otherwise it has at least its PID. */
    private static Map<String, Object> properties(Configuration configuration) {
        Dictionary<String, Object> properties = configuration.getProperties();
        return properties == null ? Map.of() : FrameworkUtil.asMap(properties);
    }
}
