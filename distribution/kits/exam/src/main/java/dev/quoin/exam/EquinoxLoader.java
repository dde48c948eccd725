package dev.quoin.exam;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.jar.JarFile;
import org.apache.commons.io.IOUtils;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.launch.FrameworkFactory;

/**
 * Loads Equinox beside the Felix of the class path. Both contain a resolver with the same class names, so Equinox's own
 * classes come first; only the framework API is shared with the test.
 */
final class EquinoxLoader extends URLClassLoader {
    private static final List<String> SHARED = List.of("org.osgi.framework.", "org.osgi.resource.", "org.osgi.dto.");

    private static @Nullable EquinoxLoader instance;

    static {
        registerAsParallelCapable();
    }

    private EquinoxLoader(URL jar) {
        super(new URL[] {jar}, EquinoxLoader.class.getClassLoader());
    }

    static synchronized FrameworkFactory factory() throws IOException, ReflectiveOperationException {
        if (instance == null) {
            instance = new EquinoxLoader(Carried.directory("equinox")
                    .resolve("org.eclipse.osgi.jar")
                    .toUri()
                    .toURL());
            // Equinox reads jar: URLs, for which the JDK caches the open jar. After this call, close() closes that too.
            IOUtils.close(instance.getResourceAsStream(JarFile.MANIFEST_NAME));
            Carried.closeBeforeDeleting("equinox", instance);
        }
        return instance.loadClass("org.eclipse.osgi.launch.EquinoxFactory")
                .asSubclass(FrameworkFactory.class)
                .getConstructor()
                .newInstance();
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (SHARED.stream().anyMatch(name::startsWith) || findResource(name.replace('.', '/') + ".class") == null) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }

    @Override
    public @Nullable URL getResource(String name) {
        URL own = findResource(name);
        return own == null ? super.getResource(name) : own;
    }
}
