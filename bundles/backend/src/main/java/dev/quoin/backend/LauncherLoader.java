package dev.quoin.backend;

import dev.quoin.api.providers.StorageProviders;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Loads the launcher and Felix for an offline tool, which runs without an OSGi framework on its class path. It shares only
 * {@link StorageProviders#PACKAGES} with the tool.
 */
public final class LauncherLoader extends URLClassLoader {

    private static final List<String> JARS =
            List.of("launcher.jar", "org.apache.felix.framework.jar", "settings.jar", "lib.log.jar");

    private static @Nullable LauncherLoader shared;

    private LauncherLoader(Path home) throws IOException {
        super("quoin-launcher", new URL[0], getPlatformClassLoader());
        for (String jar : JARS) {
            addURL(home.resolve("lib").resolve(jar).toUri().toURL());
        }
    }

    /** Returns the directory of the distribution, if this program runs from one. */
    public static Optional<Path> home() {
        return Optional.ofNullable(System.getProperty("quoin.home"))
                .map(home -> Path.of(home).toAbsolutePath())
                .filter(home -> Files.exists(home.resolve("lib").resolve("launcher.jar")));
    }

    /** Returns the loader of this program's distribution. */
    public static synchronized ClassLoader of(Path home) throws IOException {
        if (shared == null) {
            shared = new LauncherLoader(home);
        }
        return shared;
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        return StorageProviders.PACKAGES.stream().anyMatch(area -> name.startsWith(area + "."))
                ? Class.forName(name, false, StorageProviders.class.getClassLoader())
                : super.findClass(name);
    }
}
