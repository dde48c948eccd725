package dev.quoin.launcher.offline;

import dev.quoin.common.karaf.FeatureFile.BundleEntry;
import dev.quoin.launcher.flags.LaunchLog;
import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.framework.CacheDirectory;
import dev.quoin.launcher.framework.ConfigurationFiles;
import dev.quoin.launcher.framework.ConfigurationWriter;
import dev.quoin.launcher.framework.FeatureList;
import dev.quoin.launcher.framework.FrameworkFacts;
import dev.quoin.launcher.process.ServerFramework;
import dev.quoin.launcher.update.AddedBundles;
import dev.quoin.launcher.update.Updates;
import dev.quoin.lib.log.EtcdLog;
import dev.quoin.lib.log.LogSettings;
import dev.quoin.os.SystemFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.wiring.BundleWire;
import org.osgi.framework.wiring.BundleWiring;
import org.osgi.framework.wiring.FrameworkWiring;

/**
 * A framework for an offline tool, with a member's bundles and configurations. Only the OSGi runtime and {@link #BASE} are started. It
 * runs until it is stopped or the JVM exits.
 */
final class ToolFramework {

    /** Quoin's bundles whose services a plugin may use. None of them opens a port or the data directory. */
    private static final Set<String> BASE = Set.of("dev.quoin.env", "dev.quoin.metrics");

    /** The start level of the log, SCR and Config Admin. */
    private static final int RUNTIME_LEVEL = 1;

    private final Path home;
    private final Framework framework;
    private final BundleContext context;
    private final Collection<String> problems;
    private final AddedBundles added;
    private final Updates updates;
    private final Set<Path> installed = new HashSet<>();

    private ToolFramework(Path home, Path copy, Framework framework, Collection<String> problems) {
        this.home = home;
        this.framework = framework;
        this.context = framework.getBundleContext();
        this.problems = problems;
        this.added = new AddedBundles(copy.resolve(FrameworkFacts.BUNDLES).toString(), problems::add);
        this.updates = new Updates(copy.resolve(FrameworkFacts.UPDATES).toString(), problems::add);
    }

    /**
     * Starts a framework without bundles.
     *
     * @param shared the packages that the bundles take from this class's loader, so that the tool can call them
     * @param problems receives the reasons why bundles are left out
     */
    static ToolFramework start(Path home, Path dataDirectory, List<String> shared, Collection<String> problems)
            throws IOException, Refusal, BundleException {
        CacheDirectory cache = createCache(dataDirectory);
        Path copy = Files.createDirectory(cache.framework().toPath().resolveSibling("data"));
        OwnedFiles.copy(dataDirectory, copy, Files.getOwner(copy), problems::add);
        Framework framework = ServerFramework.bare(cache, properties(dataDirectory, shared));
        framework.start();
        return new ToolFramework(home, copy, framework, problems);
    }

    BundleContext context() {
        return context;
    }

    void stop() throws BundleException {
        framework.stop();
    }

    private static CacheDirectory createCache(Path dataDirectory) throws IOException, Refusal {
        List<Path> parents = new ArrayList<>();
        String variable = System.getenv().getOrDefault("TMPDIR", "");
        if (!variable.isEmpty()) {
            parents.add(Path.of(variable));
        }
        parents.add(Path.of(System.getProperty("java.io.tmpdir")));
        // The cache holds code, so it must not be in another user's directory. A container's user may have no name.
        Path self = SystemFiles.proc("self");
        if (Files.exists(self)
                && Files.exists(dataDirectory)
                && Files.getOwner(dataDirectory).equals(Files.getOwner(self))) {
            parents.add(dataDirectory);
        }
        CacheDirectory cache = CacheDirectory.createInFirst(parents, true);
        // The hook does not stop the framework: after a signal, another thread may still be in the engine's native
        // code.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(cache), "quoin-engine-cache"));
        return cache;
    }

    private static void delete(CacheDirectory cache) {
        try {
            cache.close();
        } catch (IOException e) {
            // Windows does not delete open files. The next process that creates a cache deletes this one.
        }
    }

    private static Map<String, String> properties(Path dataDirectory, List<String> shared) {
        return Map.ofEntries(
                Map.entry(Constants.FRAMEWORK_BOOTDELEGATION, String.join(",", shared)),
                Map.entry(Constants.FRAMEWORK_BUNDLE_PARENT, Constants.FRAMEWORK_BUNDLE_PARENT_FRAMEWORK),
                Map.entry("quoin.data.dir", dataDirectory.toString()),
                // Felix and SCR would print to standard output, which holds the tool's result.
                Map.entry("felix.log.level", "0"),
                Map.entry("ds.log.enabled", "false"));
    }

    /**
     * Installs the chosen features and the data directory's bundles, and writes the configurations.
     *
     * @param more further features, if the distribution has them
     * @param given the configurations that take the place of those in the files
     */
    void install(List<String> more, Map<String, Map<String, Object>> given)
            throws IOException, Refusal, BundleException {
        FeatureList known = FeatureList.of(home);
        List<String> features =
                new ArrayList<>(FeatureList.chosen(home, System.getenv().getOrDefault("QUOIN_FEATURES", "")));
        more.stream().filter(name -> known.feature("quoin-" + name) != null).forEach(features::add);
        List<Bundle> runtime = new ArrayList<>();
        for (BundleEntry entry : known.expand(features)) {
            Optional<Bundle> bundle = install(
                    entry.url().startsWith("file:")
                            ? Path.of(URI.create(entry.url()))
                            : FeatureList.jar(home, entry.url()));
            if (entry.startLevel() == RUNTIME_LEVEL) {
                bundle.ifPresent(runtime::add);
            }
        }
        added.install(context, updates);
        for (Bundle bundle : runtime) {
            bundle.start();
        }
        Map<String, Map<String, Object>> configurations = new TreeMap<>(ConfigurationFiles.addTo(
                Map.of(),
                ConfigurationFiles.directory(home, System.getenv()),
                LaunchLog.of(EtcdLog::open, LogSettings.DEFAULT)));
        configurations.putAll(given);
        new ConfigurationWriter(context).write(configurations);
        for (Bundle bundle : context.getBundles()) {
            if (BASE.contains(String.valueOf(bundle.getSymbolicName()))) {
                bundle.start();
            }
        }
    }

    /** Starts a bundle after the third parties' libraries that it imports. A failure is added to the problems. */
    void start(Bundle bundle) {
        start(bundle, new HashSet<>());
    }

    private void start(Bundle bundle, Set<Bundle> seen) {
        if (!seen.add(bundle)
                || bundle.getState() == Bundle.ACTIVE
                || bundle.getHeaders("").get(Constants.FRAGMENT_HOST) != null) {
            return;
        }
        context.getBundle().adapt(FrameworkWiring.class).resolveBundles(List.of(bundle));
        BundleWiring wiring = bundle.adapt(BundleWiring.class);
        if (wiring != null) {
            for (BundleWire wire : wiring.getRequiredWires(null)) {
                if (isThirdParty(wire.getProvider().getBundle())) {
                    start(wire.getProvider().getBundle(), seen);
                }
            }
        }
        try {
            bundle.start();
        } catch (BundleException e) {
            report(bundle, e.getMessage() + (e.getCause() == null ? "" : " " + e.getCause()));
        }
    }

    void report(Bundle bundle, String problem) {
        problems.add("bundle " + bundle.getSymbolicName() + ": " + problem);
    }

    static boolean isThirdParty(Bundle bundle) {
        return !String.valueOf(bundle.getSymbolicName()).startsWith("dev.quoin.");
    }

    /** The member may have been started with another {@code QUOIN_FEATURES}. */
    void installOtherFeatures() throws IOException {
        try (Stream<Path> files = Files.walk(home.resolve("system"), FileVisitOption.FOLLOW_LINKS)) {
            for (Path jar : files.filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList()) {
                install(jar);
            }
        }
    }

    private Optional<Bundle> install(Path jar) {
        try {
            if (installed.add(jar) && !added.isUninstalled(jar)) {
                return Optional.of(updates.install(context, jar, "reference:" + jar.toUri()));
            }
        } catch (Refusal refusal) {
            // This matters only if the engine needs the bundle.
            problems.add(refusal.reason());
        }
        return Optional.empty();
    }
}
