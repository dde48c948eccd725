package dev.quoin.itests.osgi;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** Packs test classes as a bundle. */
final class BundleJar {
    private BundleJar() {}

    /**
     * @param headers further lines of the manifest
     * @param texts the content of further files, by their paths in the jar
     */
    static Path write(Path directory, String name, String headers, Map<String, String> texts, Class<?>... classes)
            throws IOException {
        String manifest = "Manifest-Version: 1.0\nBundle-ManifestVersion: 2\nBundle-SymbolicName: %s\n%s\n"
                .formatted(name, headers);
        Path file = directory.resolve(name + ".jar");
        try (JarOutputStream jar = new JarOutputStream(
                Files.newOutputStream(file), new Manifest(new ByteArrayInputStream(manifest.getBytes(UTF_8))))) {
            for (Map.Entry<String, String> text : texts.entrySet()) {
                jar.putNextEntry(new JarEntry(text.getKey()));
                jar.write(text.getValue().getBytes(UTF_8));
            }
            for (Class<?> type : classes) {
                String entry = type.getName().replace('.', '/') + ".class";
                jar.putNextEntry(new JarEntry(entry));
                try (InputStream in = type.getResourceAsStream("/" + entry)) {
                    in.transferTo(jar);
                }
            }
        }
        return file;
    }
}
