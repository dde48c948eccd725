package dev.quoin.deploy.local;

import dev.quoin.api.deploy.ManagedBundles;
import dev.quoin.api.trial.Secrets;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Setting;
import dev.quoin.deploy.format.Sha256;
import dev.quoin.deploy.rollout.ConfigurationAccess;
import dev.quoin.os.FailureText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationEvent;
import org.osgi.service.cm.ConfigurationListener;
import org.slf4j.LoggerFactory;

/**
 * Writes a deployment's configurations to Config Admin. Messages name PIDs and properties, and never a value.
 *
 * <p>If a plugin's exception quotes a secret of four or more characters, one of its lines, or the password of a URL in
 * it, the log and the commands show three asterisks instead.
 */
public record Configurations(ConfigurationAdmin admin, BundleContext context, Services services)
        implements ConfigurationAccess {
    /** The private property that marks a deployed configuration. */
    private static final String MARK = ".quoin.deploy";
    /** The prefix of the PID under which a local configuration waits while a deployed one takes its place. */
    private static final String REPLACED = "dev.quoin.deploy.replaced.";

    /** A framework property that only Quoin's launcher sets. Its Config Admin is private, and keeps nothing from one start to the next. */
    private static final String LAUNCHER = "quoin.bundles";

    private static final String BARRIER = "dev.quoin.deploy.barrier";
    private static final String ANY_LOCATION = "?";
    private static final int SECRET_BYTES_MAX = 1 << 20;

    /** Returns the PIDs whose properties are not those of the content. */
    List<String> differing(Content content) throws DeployException {
        List<String> pids = new ArrayList<>();
        for (String pid : content.configurations().keySet()) {
            Map<String, Object> wanted = resolve(content, pid);
            Map<String, Object> present = withholds(content, pid) ? readWithheld(pid) : read(pid);
            // A host adds properties of its own, so only ours are compared. The mark lists their names, and so
            // differs if one was removed.
            if (!wanted.entrySet().stream()
                    .allMatch(entry -> Objects.deepEquals(entry.getValue(), present.get(entry.getKey())))) {
                pids.add(pid);
            }
        }
        return pids;
    }

    /** Returns the PIDs of the deployed configurations that the content lacks. */
    List<String> obsolete(Content content) throws DeployException {
        return list("(" + MARK + "=*)").stream()
                .map(Configuration::getPid)
                .filter(pid -> !content.configurations().containsKey(pid))
                .sorted()
                .toList();
    }

    @Override
    public List<String> outdated(Content content) throws DeployException {
        return Stream.concat(differing(content).stream(), obsolete(content).stream())
                .toList();
    }

    @Override
    public void write(Content content, List<String> pids) throws DeployException {
        try {
            for (String pid : pids) {
                if (content.configurations().containsKey(pid)) {
                    write(content, pid);
                } else {
                    remove(pid);
                }
            }
            if (!pids.isEmpty()) {
                awaitDelivery();
                // The bundle config may have overwritten one of these with a key's value, just before it learned
                // of the deployed one. By now it has given up that PID and its targeted PIDs, so a second write stays.
                for (String pid : pids) {
                    if (content.configurations().containsKey(pid) && !read(pid).containsKey(MARK)) {
                        write(content, pid);
                    }
                }
                awaitDelivery();
            }
        } catch (IOException e) {
            throw new DeployException(
                    "cannot change the configurations " + String.join(", ", pids) + ": " + e.getMessage(), e);
        }
    }

    private void write(Content content, String pid) throws DeployException, IOException {
        Map<String, Object> local = read(pid);
        if (!local.isEmpty() && !local.containsKey(MARK)) {
            open(backup(pid)).update(FrameworkUtil.asDictionary(local));
        }
        Map<String, Object> properties = resolve(content, pid);
        if (withholds(content, pid)) {
            SecretDelivery.of(context).put(pid, properties);
            open(pid)
                    .update(FrameworkUtil.asDictionary(Map.of(
                            MARK,
                            Objects.requireNonNull(properties.get(MARK)),
                            SecretDelivery.CONDITION,
                            SecretDelivery.UNMET)));
        } else {
            open(pid).update(FrameworkUtil.asDictionary(properties));
            forget(pid, local);
        }
    }

    /** Returns whether a configuration has a secret that a host's Config Admin would store. */
    private boolean withholds(Content content, String pid) {
        return content.configurations().getOrDefault(pid, Map.of()).values().stream()
                        .anyMatch(setting -> setting.kind() == Setting.Kind.FILE || setting.kind() == Setting.Kind.ENV)
                && context.getProperty(LAUNCHER) == null;
    }

    /** Returns nothing for a configuration that an earlier release stored with its secret, so that it is replaced. */
    private Map<String, Object> readWithheld(String pid) throws DeployException {
        return SecretDelivery.isWithheld(read(pid)) ? SecretDelivery.of(context).get(pid) : Map.of();
    }

    private void forget(String pid, Map<String, Object> replaced) {
        if (SecretDelivery.isWithheld(replaced)) {
            SecretDelivery.of(context).remove(pid);
        }
    }

    private void remove(String pid) throws DeployException, IOException {
        Map<String, Object> deployed = read(pid);
        Map<String, Object> local = read(backup(pid));
        if (!local.isEmpty()) {
            open(pid).update(FrameworkUtil.asDictionary(local));
            open(backup(pid)).delete();
        } else if (deployed.containsKey(MARK)) {
            open(pid).delete();
        }
        forget(pid, deployed);
    }

    /** Config Admin delivers its events in order, so SCR has handled the earlier ones when a later one arrives. */
    private void awaitDelivery() throws IOException {
        CompletableFuture<Boolean> delivered = new CompletableFuture<>();
        ConfigurationListener listener = event -> {
            if (event.getPid().equals(BARRIER) && event.getType() == ConfigurationEvent.CM_DELETED) {
                delivered.complete(true);
            }
        };
        ServiceRegistration<?> registration = context.registerService(ConfigurationListener.class, listener, null);
        try {
            open(BARRIER).delete();
            services.await(delivered, services.stepTimeout);
        } catch (IOException e) {
            String hanging = services.currentBundles()
                    .map(ManagedBundles::interruptPlugins)
                    .orElse("");
            throw hanging.isEmpty() ? e : new IOException(hanging, e);
        } finally {
            registration.unregister();
        }
    }

    private static String backup(String pid) {
        return REPLACED + Sha256.of(pid);
    }

    private Configuration open(String pid) throws IOException {
        String[] parts = pid.split("~", 2);
        return parts.length == 1
                ? admin.getConfiguration(pid, ANY_LOCATION)
                : admin.getFactoryConfiguration(parts[0], parts[1], ANY_LOCATION);
    }

    private Map<String, Object> read(String pid) throws DeployException {
        List<Configuration> found = list("(service.pid=" + pid + ")");
        Dictionary<String, Object> properties =
                found.isEmpty() ? null : found.get(0).getProperties();
        return properties == null ? Map.of() : new HashMap<>(FrameworkUtil.asMap(properties));
    }

    private List<Configuration> list(String filter) throws DeployException {
        try {
            Configuration[] found = admin.listConfigurations(filter);
            return found == null ? List.of() : List.of(found);
        } catch (IOException | InvalidSyntaxException e) {
            throw new DeployException("cannot read the configurations: " + e, e);
        }
    }

    private static Map<String, Object> resolve(Content content, String pid) throws DeployException {
        Map<String, Object> properties = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (Map.Entry<String, Setting> entry :
                content.configurations().getOrDefault(pid, Map.of()).entrySet()) {
            String subject = "the property " + entry.getKey() + " of " + pid;
            List<String> values = entry.getValue().values();
            properties.put(
                    entry.getKey(),
                    switch (entry.getValue().kind()) {
                        case TEXT -> values.get(0);
                        case LIST -> values.toArray(String[]::new);
                        case FILE -> secret(file(values.get(0), subject));
                        case ENV -> secret(variable(values.get(0), subject));
                    });
        }
        properties.put(MARK, properties.keySet().toString());
        return properties;
    }

    /** Has a value masked from now on. Quoin's log takes the list as a {@code Consumer}; a host's log does not. */
    @SuppressWarnings("unchecked") // The class's name tells what it consumes.
    private static synchronized String secret(String value) {
        List<String> all = Secrets.add(value);
        if (LoggerFactory.getILoggerFactory() instanceof Consumer<?> log
                && log.getClass().getName().startsWith("dev.quoin.")) {
            ((Consumer<List<String>>) log).accept(all);
        }
        return value;
    }

    private static String variable(String name, String subject) throws DeployException {
        String value = System.getenv(name);
        if (value == null) {
            throw new DeployException(subject + " needs the environment variable " + name + ", which the member lacks");
        }
        return value;
    }

    private static String file(String path, String subject) throws DeployException {
        try {
            Path file = Path.of(path);
            if (Files.size(file) > SECRET_BYTES_MAX || !Files.isRegularFile(file)) {
                throw new DeployException(subject + " names " + path + ", which is not a file of at most 1 MiB");
            }
            return Setting.ofFile(Files.readAllBytes(file));
        } catch (IOException | InvalidPathException e) {
            throw new DeployException(
                    subject + " needs the UTF-8 file " + path + ", which the member cannot read: "
                            + FailureText.of(e, path),
                    e);
        }
    }
}
