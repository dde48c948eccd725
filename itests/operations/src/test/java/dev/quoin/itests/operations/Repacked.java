package dev.quoin.itests.operations;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.TestJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.jar.Attributes;
import java.util.stream.Stream;

/** Other versions of the distribution's bundles: the same classes under another manifest. */
public final class Repacked {
    /** An interface that no bundle offers. */
    static final String ABSENT = "com.example.Absent";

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
        return copy(artifact).version(version).write(directory.resolve(artifact + "-" + version + ".jar"));
    }

    /** The artifact under another version that imports a package which nobody exports. */
    static Path unresolvable(String artifact, String version, Path directory) throws IOException {
        return copy(artifact)
                .version(version)
                .header("Import-Package", "not.there")
                .write(directory.resolve(artifact + "-unresolvable.jar"));
    }

    /** The artifact under another version, without the files whose names match. */
    static Path without(String pattern, String artifact, String version, Path directory) throws IOException {
        return copy(artifact)
                .version(version)
                .edit((name, content) -> name.matches(pattern) ? null : content)
                .write(directory.resolve(artifact + "-without.jar"));
    }

    /** The artifact with components that wait for a service which nobody offers. */
    static Path waiting(String artifact, String version, Path directory) throws IOException {
        String reference = "<reference name=\"absent\" interface=\"" + ABSENT + "\"/></scr:component>";
        return copy(artifact)
                .version(version)
                .edit((name, content) -> name.startsWith("OSGI-INF/") && name.endsWith(".xml")
                        ? new String(content, UTF_8)
                                .replace("</scr:component>", reference)
                                .getBytes(UTF_8)
                        : content)
                .write(directory.resolve(artifact + "-waiting.jar"));
    }

    /** The artifact with other attributes. */
    static Path changed(String artifact, Path target, Consumer<Attributes> change) throws IOException {
        TestJar jar = copy(artifact);
        change.accept(jar.headers());
        return jar.write(target);
    }

    private static TestJar copy(String artifact) throws IOException {
        return TestJar.copyOf(original(artifact));
    }
}
