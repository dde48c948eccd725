package dev.quoin.embedded.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.itests.support.TestJar;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LibraryLoaderTest {
    /** Two classes of one package, each in a jar of its own. */
    static final class First {}

    static final class Second {}

    @TempDir
    Path directory;

    @Test
    void aPackageMayBeSpreadOverSeveralJars() throws Exception {
        try (LibraryLoader loader = LibraryLoader.open(List.of(jar("one", First.class), jar("two", Second.class)))) {
            for (Class<?> type : List.of(First.class, Second.class, First.class)) {
                Class<?> loaded = loader.loadClass(type.getName());
                assertThat(loaded.getClassLoader()).isSameAs(loader);
                assertThat(loaded).isNotSameAs(type).isSameAs(loader.loadClass(type.getName()));
            }
        }
    }

    @Test
    void whatTheJarsDoNotHaveComesFromTheJdkAndNotFromTheTest() throws Exception {
        try (LibraryLoader loader = LibraryLoader.open(List.of(jar("one", First.class)))) {
            assertThat(loader.loadClass("java.sql.Connection")).isSameAs(java.sql.Connection.class);
            loader.loadClass(First.class.getName());
            assertThatThrownBy(() -> loader.loadClass(Second.class.getName()))
                    .isInstanceOf(ClassNotFoundException.class);
            assertThatThrownBy(() -> loader.loadClass(Test.class.getName())).isInstanceOf(ClassNotFoundException.class);
        }
    }

    @Test
    void resourcesAreFoundInEveryJarThatHasThem() throws Exception {
        Files.createDirectory(directory.resolve("a b"));
        List<Path> jars = List.of(jar("one", First.class), jar("a b/two", First.class), jar("three", Second.class));
        String name = First.class.getName().replace('.', '/') + ".class";
        try (LibraryLoader loader = LibraryLoader.open(jars)) {
            List<URL> found = Collections.list(loader.getResources(name));
            assertThat(found).hasSize(2).first().isEqualTo(loader.getResource(name));
            for (URL url : found) {
                try (InputStream in = url.openStream()) {
                    assertThat(in).hasSameContentAs(First.class.getResourceAsStream("/" + name));
                }
            }
            assertThat(loader.getResource("not/there")).isNull();
        }
    }

    @Test
    void aClosedLoaderHasLetGoOfItsJars() throws Exception {
        LibraryLoader loader = LibraryLoader.open(List.of(jar("one", First.class, Second.class)));
        loader.loadClass(First.class.getName());
        loader.close();
        assertThatThrownBy(() -> loader.loadClass(Second.class.getName())).isInstanceOf(ClassNotFoundException.class);
    }

    /** The loader recognizes Netty by the name of an internal class, and would not notice if another class asked instead. */
    @Test
    void nettyFindsNoFlightRecorder() throws Exception {
        List<Path> jars;
        try (Stream<Path> files = Files.walk(Path.of("../../target/quoin/system/io/netty/netty-common"))) {
            jars = files.filter(file -> file.toString().endsWith(".jar")).toList();
        }
        try (LibraryLoader loader = LibraryLoader.open(jars);
                var plain = new URLClassLoader(loader.getURLs(), loader.getParent())) {
            assertThat(nettyRecordsEvents(plain)).isTrue();
            assertThat(nettyRecordsEvents(loader)).isFalse();
        }
    }

    private static boolean nettyRecordsEvents(ClassLoader loader) throws ReflectiveOperationException {
        return (boolean) loader.loadClass("io.netty.util.internal.PlatformDependent")
                .getMethod("isJfrEnabled")
                .invoke(null);
    }

    private Path jar(String name, Class<?>... types) throws IOException {
        return TestJar.plain().classes(types).write(directory.resolve(name + ".jar"));
    }
}
