package dev.quoin.itests.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.zip.Deflater;
import org.jspecify.annotations.Nullable;

/** Builds a jar or a bundle from headers, texts and a test's own classes, or from another jar. */
public final class TestJar {
    private final Manifest manifest;
    private final Map<String, byte[]> files = new LinkedHashMap<>();
    private int paddingMebibytes;

    private TestJar(Manifest manifest) {
        this.manifest = manifest;
    }

    /** A jar whose manifest has no header but its own version. */
    public static TestJar plain() {
        return new TestJar(new Manifest()).header("Manifest-Version", "1.0");
    }

    public static TestJar bundle(String symbolicName) {
        return plain().header("Bundle-ManifestVersion", "2").header("Bundle-SymbolicName", symbolicName);
    }

    public static TestJar bundle(String symbolicName, String version) {
        return bundle(symbolicName).version(version);
    }

    public static TestJar copyOf(Path file) throws IOException {
        try (JarFile original = new JarFile(file.toFile())) {
            TestJar copy = new TestJar(new Manifest(original.getManifest()));
            for (JarEntry entry : Collections.list(original.entries())) {
                try (InputStream in = original.getInputStream(entry)) {
                    copy.file(entry.getName(), in.readAllBytes());
                }
            }
            copy.files.remove(JarFile.MANIFEST_NAME);
            return copy;
        }
    }

    /** The main section of the manifest, which the caller may change. */
    public Attributes headers() {
        return manifest.getMainAttributes();
    }

    public TestJar header(String name, String value) {
        headers().putValue(name, value);
        return this;
    }

    /** Adds headers that are written as in a manifest. */
    public TestJar headerLines(String lines) throws IOException {
        headers().putAll(new Manifest(new ByteArrayInputStream((lines + "\n").getBytes(UTF_8))).getMainAttributes());
        return this;
    }

    public TestJar version(String version) {
        return header("Bundle-Version", version);
    }

    public TestJar file(String path, byte[] content) {
        files.put(path, content);
        return this;
    }

    public TestJar text(String path, String content) {
        return file(path, content.getBytes(UTF_8));
    }

    /** Adds text files, by their paths in the jar. */
    public TestJar texts(Map<String, String> contents) {
        contents.forEach(this::text);
        return this;
    }

    /** Adds these classes, but not their nested ones. */
    public TestJar classes(Class<?>... types) throws IOException {
        for (Class<?> type : types) {
            String path = type.getName().replace('.', '/') + ".class";
            try (InputStream in = type.getResourceAsStream("/" + path)) {
                file(path, Objects.requireNonNull(in).readAllBytes());
            }
        }
        return this;
    }

    /** Replaces each file by what the function returns for its path and content, and leaves it out if that is null. */
    public TestJar edit(BiFunction<String, byte[], byte @Nullable []> edit) {
        Map<String, byte[]> before = new LinkedHashMap<>(files);
        files.clear();
        before.forEach((path, content) -> {
            byte[] edited = edit.apply(path, content);
            if (edited != null) {
                files.put(path, edited);
            }
        });
        return this;
    }

    /** Makes the jar larger by an uncompressed file, which {@link #write} never holds in memory. */
    public TestJar padding(int mebibytes) {
        paddingMebibytes = mebibytes;
        return this;
    }

    public Path write(Path file) throws IOException {
        writeTo(Files.newOutputStream(file));
        return file;
    }

    public byte[] bytes() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        writeTo(bytes);
        return bytes.toByteArray();
    }

    private void writeTo(OutputStream target) throws IOException {
        try (JarOutputStream out = new JarOutputStream(target, manifest)) {
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                out.putNextEntry(new JarEntry(file.getKey()));
                out.write(file.getValue());
            }
            if (paddingMebibytes > 0) {
                out.closeEntry();
                out.setLevel(Deflater.NO_COMPRESSION);
                out.putNextEntry(new JarEntry("padding"));
                for (int i = 0; i < paddingMebibytes; i++) {
                    out.write(new byte[1 << 20]);
                }
            }
        }
    }
}
