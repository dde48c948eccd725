package dev.quoin.exam;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/** A test's own bundle, as a jar or as the directory from which its jar would be made. */
final class OwnBundle {
    private OwnBundle() {}

    /** @throws IllegalArgumentException if it is not a bundle */
    static void check(Path location) throws IOException {
        if (!Files.exists(location)) {
            throw new IllegalArgumentException("there is no bundle at " + location.toAbsolutePath()
                    + "; build it before the test runs, or correct the path");
        }
        if (manifest(location).getMainAttributes().getValue("Bundle-SymbolicName") == null) {
            throw new IllegalArgumentException(location.toAbsolutePath() + " has no Bundle-SymbolicName in "
                    + JarFile.MANIFEST_NAME + "; bnd-maven-plugin's goal bnd-process writes one");
        }
    }

    static InputStream open(Path location) throws IOException {
        if (!Files.isDirectory(location)) {
            return Files.newInputStream(location);
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JarOutputStream jar = new JarOutputStream(bytes, manifest(location));
                Stream<Path> files = Files.walk(location)) {
            for (Path file : files.skip(1).sorted().toList()) {
                String name = location.relativize(file).toString().replace(File.separatorChar, '/');
                if (Files.isDirectory(file)) {
                    jar.putNextEntry(new JarEntry(name + "/"));
                } else if (!name.equals(JarFile.MANIFEST_NAME)) {
                    jar.putNextEntry(new JarEntry(name));
                    Files.copy(file, jar);
                }
            }
        }
        return new ByteArrayInputStream(bytes.toByteArray());
    }

    private static Manifest manifest(Path location) throws IOException {
        if (!Files.isDirectory(location)) {
            try (JarFile jar = new JarFile(location.toFile())) {
                return jar.getManifest() == null ? new Manifest() : jar.getManifest();
            } catch (IOException e) {
                throw new IllegalArgumentException(location.toAbsolutePath() + " is not a jar: " + e.getMessage(), e);
            }
        }
        Path file = location.resolve(JarFile.MANIFEST_NAME);
        return Files.exists(file) ? new Manifest(new ByteArrayInputStream(Files.readAllBytes(file))) : new Manifest();
    }
}
