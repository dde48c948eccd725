package dev.quoin.itests.operations;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.itests.support.Distribution;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Enumeration;
import java.util.List;
import java.util.function.Consumer;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Other versions of the distribution's bundles: the same classes under another manifest. */
public final class Repacked {
    /** An interface that no bundle offers. */
    static final String ABSENT = "com.example.Absent";

    /** What becomes of a file: null where it is left out. */
    @FunctionalInterface
    private interface Edit {
        byte @Nullable [] edited(String name, byte[] content);
    }

    private Repacked() {}

    /** Every bundle of the product. */
    public static List<String> ours() throws IOException {
        Path ours = Distribution.HOME.resolve("system/dev/quoin");
        try (Stream<Path> files = Files.walk(ours)) {
            return files.filter(file -> file.toString().endsWith(".jar"))
                    .map(file -> ours.relativize(file).getName(0).toString())
                    .sorted()
                    .toList();
        }
    }

    /** The distribution's jar of an artifact. */
    static Path original(String artifact) throws IOException {
        try (Stream<Path> files = Files.walk(Distribution.HOME.resolve("system"))) {
            return files.filter(file -> file.getFileName().toString().matches(artifact + "-[0-9].*\\.jar"))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("no " + artifact + " in the distribution"));
        }
    }

    /** The artifact under another version, as a file of its own in a directory. */
    public static Path version(String artifact, String version, Path directory) throws IOException {
        return changed(artifact, directory.resolve(artifact + "-" + version + ".jar"), attributes -> {
            attributes.putValue("Bundle-Version", version);
        });
    }

    /** The artifact under another version that imports a package which nobody exports. */
    static Path unresolvable(String artifact, String version, Path directory) throws IOException {
        return changed(artifact, directory.resolve(artifact + "-unresolvable.jar"), attributes -> {
            attributes.putValue("Bundle-Version", version);
            attributes.putValue("Import-Package", "not.there");
        });
    }

    /** The artifact under another version, without the files whose names match. */
    static Path without(String pattern, String artifact, String version, Path directory) throws IOException {
        return changed(
                artifact,
                directory.resolve(artifact + "-without.jar"),
                attributes -> attributes.putValue("Bundle-Version", version),
                (name, content) -> name.matches(pattern) ? null : content);
    }

    /** The artifact with components that wait for a service which nobody offers. */
    static Path waiting(String artifact, String version, Path directory) throws IOException {
        String reference = "<reference name=\"absent\" interface=\"" + ABSENT + "\"/></scr:component>";
        return changed(
                artifact,
                directory.resolve(artifact + "-waiting.jar"),
                attributes -> attributes.putValue("Bundle-Version", version),
                (name, content) -> name.startsWith("OSGI-INF/") && name.endsWith(".xml")
                        ? utf8(new String(content, UTF_8).replace("</scr:component>", reference))
                        : content);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(UTF_8);
    }

    /** The artifact with other attributes. */
    static Path changed(String artifact, Path target, Consumer<Attributes> change) throws IOException {
        return changed(artifact, target, change, (name, content) -> content);
    }

    private static Path changed(String artifact, Path target, Consumer<Attributes> change, Edit edit)
            throws IOException {
        try (JarFile jar = new JarFile(original(artifact).toFile());
                OutputStream out = Files.newOutputStream(target)) {
            Manifest manifest = new Manifest(jar.getManifest());
            change.accept(manifest.getMainAttributes());
            try (JarOutputStream copy = new JarOutputStream(out, manifest)) {
                copy(jar, copy, edit);
            }
        }
        return target;
    }

    private static void copy(JarFile jar, JarOutputStream copy, Edit edit) throws IOException {
        Enumeration<JarEntry> entries = jar.entries();
        while (entries.hasMoreElements()) {
            JarEntry entry = entries.nextElement();
            if (entry.getName().equals(JarFile.MANIFEST_NAME)) {
                continue;
            }
            try (InputStream in = jar.getInputStream(entry)) {
                byte[] content = edit.edited(entry.getName(), in.readAllBytes());
                if (content != null) {
                    copy.putNextEntry(new JarEntry(entry.getName()));
                    copy.write(content);
                    copy.closeEntry();
                }
            }
        }
    }
}
