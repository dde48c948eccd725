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
