package dev.quoin.itests.support;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Loads classes from jars of the built distribution and from the JDK, and none from the test's class path. */
final class DistributionLoader extends URLClassLoader {
    static {
        registerAsParallelCapable();
    }

    DistributionLoader(List<Path> jars) throws IOException {
        super("quoin", new URL[0], getPlatformClassLoader());
        for (Path jar : jars) {
            addURL(jar.toUri().toURL());
        }
    }

    /** Jars in {@code lib}, by their names without the extension. */
    static List<Path> libraries(String... names) {
        return Stream.of(names)
                .map(name -> Distribution.HOME.resolve("lib").resolve(name + ".jar"))
                .toList();
    }

    /** All jars in {@code system}. */
    static List<Path> bundles() throws IOException {
        try (Stream<Path> files = Files.walk(Distribution.HOME.resolve("system"))) {
            return files.filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList();
        }
    }

    /** None: the launcher would export the listed bundles from the system bundle instead of installing them. */
    @Override
    public URL[] getURLs() {
        return new URL[0];
    }
}
