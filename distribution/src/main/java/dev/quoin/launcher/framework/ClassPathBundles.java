package dev.quoin.launcher.framework;

import java.io.File;
import java.net.MalformedURLException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.connect.ConnectModule;
import org.osgi.framework.connect.ModuleConnector;
import org.osgi.framework.wiring.BundleWiring;

/**
 * Bundles whose jars are on the process's own class path (OSGi Core 8, Connect). Their classes come from there, where the JVM takes
 * them from its archive instead of reading and checking each.
 *
 * <p>That holds for the wires with which the process begins. A bundle that is updated or refreshed later has a class loader of its
 * own, and so has everyone who uses its classes, since they are refreshed with it. What is on the class path stays loaded: once.
 */
public final class ClassPathBundles implements ModuleConnector {
    private final Map<String, Path> jars = new HashMap<>();
    private volatile boolean begun;

    /** Those of a distribution, none where this process was started without them. */
    public ClassPathBundles(Path home) {
        Path bundles = home.resolve("system");
        for (String entry : System.getProperty("java.class.path", "").split(File.pathSeparator, -1)) {
            Path jar = Path.of(entry);
            if (jar.startsWith(bundles)) {
                jars.put(location(jar), jar);
            }
        }
    }

    /** Where a bundle is installed from: here, or by the framework itself. */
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
     * Fixes where each bundle that is resolved now has its classes from; the framework would ask when somebody imports one. Wires
     * that are made later lead to class loaders of the framework's.
     *
     * @param apart bundles with such a class loader already: updated ones, and those that use their classes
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
