package dev.quoin.launcher.packaging;

import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.flags.Refusal.Form;
import dev.quoin.launcher.framework.ConfigurationFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Chooses what a custom distribution has beside its bundles: the release's own files, the files that a distribution reads, and those
 * that the user names. Anything else may be a key or data, and is left out.
 */
final class PackedFiles {
    /** The launcher and the scripts read every file of these names, and so the user's too. */
    private static final Pattern READ =
            Pattern.compile("features/[^/]+\\.xml|lib/(archiver|operator|packaging)/[^/]+\\.jar");

    /** Quoin's own, and not worth a line when they are left out: other bundles, their index and list, and the class caches. */
    private static final Set<String> UNMENTIONED = Set.of("system", "index.xml", "sbom.cdx.json", "shared");

    private final Path home;
    private final NavigableMap<String, Path> files = new TreeMap<>();
    private final List<String> configurations = new ArrayList<>();
    private final List<String> leftOut = new ArrayList<>();

    private PackedFiles(Path home) {
        this.home = home;
    }

    /**
     * @param included the files that the user has named, which are packed whatever they hold
     * @param ownJars the bundles that are added, which may declare passwords
     */
    static PackedFiles of(Path home, List<String> included, Collection<Path> ownJars) throws IOException, Refusal {
        PackedFiles packed = new PackedFiles(home);
        ReleaseFiles.read(home).forEach(packed::addIfPresent);
        packed.addIfPresent(CustomDistribution.CHOICE_FILE);
        for (String name : included) {
            packed.include(name);
        }
        packed.addConfigurations(new ConfigurationSecrets(home, ownJars));
        packed.sortRest(home);
        return packed;
    }

    /** The files by their paths in the tarball. */
    NavigableMap<String, Path> files() {
        return files;
    }

    /** The configuration files among them that the user has not named. */
    List<String> configurations() {
        return configurations;
    }

    /** A directory from which nothing is packed is one entry, which ends with a slash. */
    List<String> leftOut() {
        return leftOut;
    }

    private void addIfPresent(String name) {
        if (Files.isRegularFile(home.resolve(name))) {
            files.put(name, home.resolve(name));
        }
    }

    private void include(String name) throws Refusal {
        Path place = Path.of(name).normalize();
        if (place.isAbsolute() || place.startsWith("..") || !Files.isRegularFile(home.resolve(place))) {
            throw new Refusal(
                    Form.USAGE,
                    "there is no file " + name + " in " + home
                            + "; --include takes a file's path from that directory, such as etc/ca.pem");
        }
        files.put(slashed(place), home.resolve(place));
    }

    private void addConfigurations(ConfigurationSecrets secrets) throws IOException, Refusal {
        Path directory = home.resolve("etc");
        if (!Files.exists(directory)) {
            return;
        }
        for (var configuration : ConfigurationFiles.list(directory).entrySet()) {
            Path file = configuration.getValue();
            String name = slashed(home.relativize(file));
            if (!files.containsKey(name)
                    && Files.isRegularFile(file)
                    && !ConfigurationFiles.isSetByFlags(configuration.getKey())) {
                secrets.refuse(configuration.getKey(), file);
                files.put(name, file);
                configurations.add(name);
            }
        }
    }

    /** Enters only the directories from which something is packed. In the Debian package, {@code etc} is a link. */
    private void sortRest(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.sorted().toList()) {
                String name = slashed(home.relativize(entry));
                if (files.containsKey(name) || UNMENTIONED.contains(name)) {
                    continue;
                }
                String below = files.ceilingKey(name + "/");
                if (below != null && below.startsWith(name + "/")) {
                    sortRest(entry);
                } else if (READ.matcher(name).matches()) {
                    addIfPresent(name);
                } else {
                    leftOut.add(Files.isDirectory(entry) ? name + "/" : name);
                }
            }
        }
    }

    static String slashed(Path path) {
        return path.toString().replace('\\', '/');
    }
}
