package dev.quoin.launcher.offline;

import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.backend.EngineMissingException;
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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.launch.Framework;

/**
 * A framework with a member's bundles and configurations, in which only a storage engine and what it needs are started. The engine
 * thus has its embedded jars, native code, fragments and services as in the member.
 *
 * <p>The bundles take the package of {@link BackendFactory} from this class's loader, so that the tool can call the engine.
 */
public final class EngineFramework {
    /** Quoin's bundles whose services an engine may use. None of them opens a port or the data directory. */
    private static final Set<String> BASE = Set.of("dev.quoin.env", "dev.quoin.metrics");

    /** The start level of the log, SCR and Config Admin. */
    private static final int RUNTIME_LEVEL = 1;

    private final Path home;
    private final BundleContext context;
    private final Collection<String> problems;
    private final AddedBundles added;
    private final Updates updates;
    private final Set<Path> installed = new HashSet<>();

    private EngineFramework(Path home, Path copy, BundleContext context, Collection<String> problems) {
        this.home = home;
        this.context = context;
        this.problems = problems;
        this.added = new AddedBundles(copy.resolve(FrameworkFacts.BUNDLES).toString(), problems::add);
        this.updates = new Updates(copy.resolve(FrameworkFacts.UPDATES).toString(), problems::add);
    }

    /**
     * Returns the engine of that name, or any engine if the name is empty. Its framework runs until the JVM exits.
     *
     * @throws EngineMissingException with the reasons, if no bundle provides the engine
     */
    public static BackendFactory load(Path home, Path dataDirectory, String name)
            throws IOException, BundleException, InterruptedException {
        Collection<String> problems = new LinkedHashSet<>();
        Optional<BackendFactory> engine = Optional.empty();
        try {
            CacheDirectory cache = createCache(dataDirectory);
            Path copy = Files.createDirectory(cache.framework().toPath().resolveSibling("data"));
            OwnedFiles.copy(dataDirectory, copy, Files.getOwner(copy), problems::add);
            Framework framework = ServerFramework.bare(cache, properties(dataDirectory));
            framework.start();
            try {
                engine = new EngineFramework(home, copy, framework.getBundleContext(), problems)
                        .find(name, configurations(home, dataDirectory));
            } finally {
                if (engine.isEmpty()) {
                    framework.stop();
                }
            }
        } catch (Refusal refusal) {
            problems.add(refusal.reason());
        }
        return engine.orElseThrow(() -> missing(name, dataDirectory, problems));
    }

    private static EngineMissingException missing(String name, Path dataDirectory, Collection<String> problems) {
        String engine = name.isEmpty() ? "a storage engine" : "storage engine " + name;
        String advice = "Run this command from the member's distribution, with its QUOIN_FEATURES and QUOIN_CONFIG_DIR";
        return new EngineMissingException(
                problems.isEmpty()
                        ? engine + " is not installed. " + advice + ", or copy the engine's bundles into "
                                + dataDirectory.resolve(FrameworkFacts.BUNDLES)
                        : "cannot load " + engine + ": " + String.join("; ", problems) + ". " + advice);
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

    private static Map<String, String> properties(Path dataDirectory) {
        return Map.ofEntries(
                Map.entry(Constants.FRAMEWORK_BOOTDELEGATION, BackendFactory.class.getPackageName()),
                Map.entry(Constants.FRAMEWORK_BUNDLE_PARENT, Constants.FRAMEWORK_BUNDLE_PARENT_FRAMEWORK),
                Map.entry("quoin.data.dir", dataDirectory.toString()),
                // Felix and SCR would print to standard output, which holds the tool's result.
                Map.entry("felix.log.level", "0"),
                Map.entry("ds.log.enabled", "false"));
    }

    private static Map<String, Map<String, Object>> configurations(Path home, Path dataDirectory)
            throws IOException, Refusal {
        return ConfigurationFiles.addTo(
                Map.of("dev.quoin.member", Map.of("data-dir", dataDirectory.toString())),
                ConfigurationFiles.directory(home, System.getenv()),
                LaunchLog.of(EtcdLog::open, LogSettings.DEFAULT));
    }

    private Optional<BackendFactory> find(String name, Map<String, Map<String, Object>> configurations)
            throws IOException, Refusal, BundleException, InterruptedException {
        List<String> features = FeatureList.chosen(home, System.getenv().getOrDefault("QUOIN_FEATURES", ""));
        List<Bundle> runtime = new ArrayList<>();
        for (BundleEntry entry : FeatureList.of(home).expand(features)) {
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
        new ConfigurationWriter(context).write(configurations);
        for (Bundle bundle : context.getBundles()) {
            if (BASE.contains(String.valueOf(bundle.getSymbolicName()))) {
                bundle.start();
            }
        }
        EngineSearch search = new EngineSearch(context, name, problems);
        Optional<BackendFactory> engine = search.startEngines();
        if (engine.isEmpty()) {
            installOtherFeatures();
            engine = search.startEngines();
        }
        return engine.isPresent() ? engine : search.completeEngines();
    }

    /** The member may have been started with another {@code QUOIN_FEATURES}. */
    private void installOtherFeatures() throws IOException {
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
