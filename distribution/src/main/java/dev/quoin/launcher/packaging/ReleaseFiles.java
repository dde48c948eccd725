package dev.quoin.launcher.packaging;

import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.flags.Refusal.Form;
import dev.quoin.os.FailureText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The list of a release's own files, by which a custom distribution tells them from keys and data that were put beside them. It
 * lacks the bundles, which the features name, and {@code etc/}. It may name files that a distribution does not have.
 */
public final class ReleaseFiles {
    private static final String LIST = "lib/release.files";

    /** The directories that the build has filled. */
    private static final List<String> BUILT =
            List.of("bin", "features", "kubernetes", "lib", "licenses", "sdk", "system/dev/quoin/features");

    private ReleaseFiles() {}

    /**
     * Run by the build: writes the list. It follows {@code src/main/assembly/tarball.xml}.
     *
     * @param arguments the distribution's directory, the module's directory, and the version
     */
    public static void main(String[] arguments) throws IOException {
        Path home = Path.of(arguments[0]);
        Path module = Path.of(arguments[1]);
        Set<String> names = new TreeSet<>(
                List.of(LIST, "lib/launcher.jar", "CHANGELOG.md", "LICENSE", "NOTICE", "README.md", "SECURITY.md"));
        for (String directory : BUILT) {
            add(names, directory, home.resolve(directory));
        }
        add(names, "docs", module.resolve("docs"));
        add(names, "examples", module.resolve("examples"));
        add(names, "service", module.resolve("deb/usr/lib/quoin/service"));
        add(names, "service", module.resolve("deb/usr/lib/systemd/system"));
        names.removeIf(name -> name.startsWith("examples/") && name.contains("/target/"));
        for (String artifact : List.of("api", "client", "rpc")) {
            names.add("sdk/" + artifact + "-" + arguments[2] + "-sources.jar");
            names.add("sdk/" + artifact + "-" + arguments[2] + "-javadoc.jar");
        }
        Files.writeString(home.resolve(LIST), String.join("\n", names) + "\n");
    }

    private static void add(Set<String> names, String place, Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            all.filter(Files::isRegularFile)
                    .forEach(file -> names.add(place + "/" + PackedFiles.slashed(directory.relativize(file))));
        }
    }

    /** Returns the paths from the distribution's root. */
    static List<String> read(Path home) throws Refusal {
        Path list = home.resolve(LIST);
        try {
            return Files.readAllLines(list);
        } catch (IOException e) {
            throw new Refusal(
                    Form.RAW,
                    "cannot read " + list + ": " + FailureText.of(e, list)
                            + "; unpack the distribution again, and pack it with its own bin/quoin-distribution");
        }
    }
}
