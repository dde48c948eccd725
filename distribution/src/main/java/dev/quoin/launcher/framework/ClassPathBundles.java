package dev.quoin.launcher.framework;

import java.io.File;
import java.net.MalformedURLException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.connect.ConnectModule;
import org.osgi.framework.connect.ModuleConnector;
import org.osgi.framework.namespace.PackageNamespace;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.BundleWiring;
import org.osgi.framework.wiring.FrameworkWiring;

/**
 * Installs the bundles whose jars are on the JVM's class path through OSGi Connect (Core 8), so that the JVM loads
 * their classes from its class cache instead of parsing and verifying each.
 *
 * <p>This applies only to the wiring at start. A bundle that is updated or refreshed later gets its own class loader,
 * as do its importers, which are refreshed with it. The one copy on the class path stays loaded.
 */
public final class ClassPathBundles implements ModuleConnector {
    private final Map<String, Path> jars = new HashMap<>();
    private volatile boolean begun;

    /** Finds a distribution's bundles on the class path, which may have none. */
    public ClassPathBundles(Path home) {
        Path bundles = home.resolve("system");
        for (String entry : System.getProperty("java.class.path", "").split(File.pathSeparator, -1)) {
            Path jar = Path.of(entry);
            if (jar.startsWith(bundles)) {
                jars.put(location(jar), jar);
            }
        }
    }

    /**
     * The location to install a jar from: a Connect location if it is on the class path, else a {@code reference:} URL.
     */
    public String locationOf(Path jar) {
        String location = location(jar);
        return jars.containsKey(location) ? location : "reference:" + jar.toUri();
    }

    private static String location(Path jar) {
        try {
            return jar.toUri().toURL().toString();
        } catch (MalformedURLException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /**
     * Binds each resolved bundle to the class path now, which the framework would otherwise do lazily. Bundles wired
     * later get the framework's own class loaders.
     *
     * @param apart the bundles to leave to the framework's class loaders: updated ones and their importers
     */
    public void begin(Collection<Bundle> bundles, Collection<Bundle> apart) {
        for (Bundle bundle : bundles) {
            BundleWiring wiring = bundle.adapt(BundleWiring.class);
            if (wiring != null && !apart.contains(bundle)) {
                wiring.getClassLoader();
            }
        }
        begun = true;
    }

    /**
     * Returns the added or updated bundles and all that depend on them. That includes each of Quoin's bundles that could
     * import from one of them dynamically, which a bundle on the class path cannot do.
     */
    public static Collection<Bundle> usersOf(
            Collection<Bundle> changed, Collection<Bundle> all, FrameworkWiring wiring) {
        List<Bundle> roots = new ArrayList<>(changed);
        for (Bundle exporter : changed) {
            for (Bundle bundle : all) {
                if (String.valueOf(bundle.getSymbolicName()).startsWith("dev.quoin.") && mayImport(bundle, exporter)) {
                    roots.add(bundle);
                }
            }
        }
        return wiring.getDependencyClosure(roots);
    }

    private static boolean mayImport(Bundle importer, Bundle exporter) {
        List<BundleCapability> exports =
                exporter.adapt(BundleRevision.class).getDeclaredCapabilities(PackageNamespace.PACKAGE_NAMESPACE);
        return importer.adapt(BundleRevision.class).getDeclaredRequirements(PackageNamespace.PACKAGE_NAMESPACE).stream()
                .filter(wanted -> PackageNamespace.RESOLUTION_DYNAMIC.equals(
                        wanted.getDirectives().get(PackageNamespace.REQUIREMENT_RESOLUTION_DIRECTIVE)))
                .anyMatch(wanted -> exports.stream().anyMatch(wanted::matches));
    }

    @Override
    public void initialize(File storage, Map<String, String> configuration) {}

    @Override
    public Optional<ConnectModule> connect(String location) {
        Path jar = jars.get(location);
        return jar == null ? Optional.empty() : Optional.of(() -> new JarContent(jar, () -> classLoader(location)));
    }

    private Optional<ClassLoader> classLoader(String location) {
        return begun ? Optional.empty() : Optional.of(new BundleView(location));
    }

    @Override
    public Optional<BundleActivator> newBundleActivator() {
        return jars.isEmpty() ? Optional.empty() : Optional.of(new ClassPathHelper.Activator());
    }
}
