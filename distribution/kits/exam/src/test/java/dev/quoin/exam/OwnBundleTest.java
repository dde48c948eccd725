package dev.quoin.exam;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OwnBundleTest {
    @TempDir
    Path classes;

    @Test
    void aDirectoryBecomesAJarThatBeginsWithItsManifest() throws IOException {
        Files.createDirectories(classes.resolve("META-INF"));
        Files.createDirectories(classes.resolve("A"));
        Files.writeString(classes.resolve("META-INF/MANIFEST.MF"), "Manifest-Version: 1.0\nBundle-SymbolicName: own\n");
        Files.writeString(classes.resolve("A/b.txt"), "text");
        OwnBundle.check(classes);

        Map<String, String> entries = new HashMap<>();
        try (JarInputStream jar = new JarInputStream(OwnBundle.open(classes))) {
            assertThat(jar.getManifest().getMainAttributes().getValue("Bundle-SymbolicName"))
                    .isEqualTo("own");
            for (JarEntry entry = jar.getNextJarEntry(); entry != null; entry = jar.getNextJarEntry()) {
                entries.put(entry.getName(), new String(jar.readAllBytes(), UTF_8));
            }
        }
        assertThat(entries).isEqualTo(Map.of("A/", "", "A/b.txt", "text", "META-INF/", ""));
    }

    @Test
    void saysWhyALocationIsNoBundle() throws IOException {
        Path text = Files.writeString(classes.resolve("own.jar"), "text");

        assertThatThrownBy(() -> OwnBundle.check(classes.resolve("missing")))
                .hasMessageStartingWith("there is no bundle at ");
        assertThatThrownBy(() -> OwnBundle.check(text)).hasMessageContaining("is not a jar");
        assertThatThrownBy(() -> OwnBundle.check(classes)).hasMessageContaining("has no Bundle-SymbolicName");
    }
}
