package dev.quoin.embedded.runtime;

import java.io.IOException;
import java.io.InputStream;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * Classes from a list of jars and from the JDK. Its parent would ask the JDK and then one jar after the other for each of the
 * two thousand classes that a member needs; here that is done for the first class of each package, and the others are looked
 * for in the same place first. Its parent would also open each jar a second time for the first resource. Any thread.
 */
final class LibraryLoader extends URLClassLoader {
    static {
        registerAsParallelCapable();
    }

    /** The packages on the application's module path, for which the platform class loader would return the application's classes. */
    private static final Set<String> HOST_PACKAGES = ModuleLayer.boot().modules().stream()
            .filter(module ->
                    module.getClassLoader() != null && !module.getClassLoader().equals(getPlatformClassLoader()))
            .flatMap(module -> module.getPackages().stream())
            .collect(Collectors.toUnmodifiableSet());

    private final List<JarFile> libraries = new ArrayList<>();
    /** By package; those of the JDK are not in it. */
    private final Map<String, JarFile> packages = new ConcurrentHashMap<>();
    /** Where a new package was found last: the next one is often there, too. */
    private volatile int latest;

    private LibraryLoader(URL[] jars) {
        super("quoin-embedded", jars, getPlatformClassLoader());
    }

    /** Opens the jars; {@link #close} closes them. */
    static LibraryLoader open(List<Path> jars) throws IOException {
        URL[] urls = new URL[jars.size()];
        for (int i = 0; i < urls.length; i++) {
            urls[i] = jars.get(i).toUri().toURL();
        }
        LibraryLoader loader = new LibraryLoader(urls);
        try {
            for (Path jar : jars) {
                loader.libraries.add(new JarFile(jar.toFile(), false, ZipFile.OPEN_READ, Runtime.version()));
            }
            return loader;
        } catch (IOException e) {
            loader.close();
            throw e;
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (name.equals("jdk.jfr.FlightRecorder") && isCalledByNetty()) {
            throw new ClassNotFoundException(name);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> known = findLoadedClass(name);
            if (known != null) {
                return known;
            }
            JarFile library = packages.get(packageOf(name));
            Class<?> found = library == null ? null : find(name, library);
            if (found != null) {
                return found;
            }
            return HOST_PACKAGES.contains(packageOf(name)) ? findClass(name) : super.loadClass(name, resolve);
        }
    }

    /**
     * Netty's Flight Recorder events would keep this class loader for ever. Netty does without them if it finds no recorder; the
     * only other switch is a system property, which would affect the host's Netty too.
     */
    private static boolean isCalledByNetty() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(
                        frame -> frame.getClassName().endsWith("netty.util.internal.PlatformDependent")));
    }

    /** What the JDK does not have. */
    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        int first = latest;
        for (int i = 0; i < libraries.size(); i++) {
            int at = (first + i) % libraries.size();
            Class<?> found = find(name, libraries.get(at));
            if (found != null) {
                latest = at;
                packages.putIfAbsent(packageOf(name), libraries.get(at));
                return found;
            }
        }
        throw new ClassNotFoundException(name);
    }

    private @Nullable Class<?> find(String name, JarFile library) throws ClassNotFoundException {
        try {
            JarEntry entry = library.getJarEntry(name.replace('.', '/') + ".class");
            if (entry == null) {
                return null;
            }
            try (InputStream in = library.getInputStream(entry)) {
                byte[] bytes = new byte[Math.toIntExact(entry.getSize())];
                return defineClass(name, bytes, 0, in.readNBytes(bytes, 0, bytes.length));
            }
        } catch (IOException | IllegalStateException e) {
            // Also where the jar is closed.
            throw new ClassNotFoundException(name, e);
        }
    }

    @Override
    public @Nullable URL findResource(String name) {
        return places(name).findFirst().orElse(null);
    }

    @Override
    public Enumeration<URL> findResources(String name) {
        return Collections.enumeration(places(name).toList());
    }

    private Stream<URL> places(String name) {
        return libraries.stream().filter(library -> has(library, name)).map(library -> resource(library, name));
    }

    private static boolean has(JarFile library, String name) {
        try {
            return library.getEntry(name) != null;
        } catch (IllegalStateException e) {
            // Closed: there is nothing any more.
            return false;
        }
    }

    private static URL resource(JarFile library, String name) {
        try {
            String path = new URI(null, null, "/" + name, null).getRawPath();
            return new URI("jar:" + Path.of(library.getName()).toUri() + "!" + path).toURL();
        } catch (MalformedURLException | URISyntaxException e) {
            throw new IllegalArgumentException(name, e);
        }
    }

    private static String packageOf(String className) {
        return className.substring(0, Math.max(0, className.lastIndexOf('.')));
    }

    @Override
    public void close() throws IOException {
        try {
            for (JarFile library : libraries) {
                library.close();
            }
        } finally {
            super.close();
        }
    }
}
