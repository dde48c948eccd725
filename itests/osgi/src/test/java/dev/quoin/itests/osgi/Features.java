package dev.quoin.itests.osgi;

import dev.quoin.exam.Distribution;
import dev.quoin.exam.Distribution.Jar;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** The features of the built distribution. */
final class Features {
    static final Path HOME = Path.of(System.getProperty("quoin.home")).normalize();

    private final Distribution distribution = Distribution.at(HOME);

    /** The bundles of features and of all that they need, each once, by start level. */
    List<Jar> expand(String... names) {
        return distribution.bundles(List.of(names));
    }

    /** The short names of a feature and of all that it needs. */
    Set<String> needed(String name) {
        return distribution.needed(List.of(name));
    }

    /** The jar of one of the product's own bundles. */
    Path jar(String artifact) {
        return expand("quoin").stream()
                .map(Jar::file)
                .filter(file -> file.getParent().getParent().endsWith(Path.of("dev/quoin", artifact)))
                .findFirst()
                .orElseThrow();
    }
}
