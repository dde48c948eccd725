package dev.quoin.exam;

import dev.quoin.common.karaf.FeatureFile;
import dev.quoin.common.karaf.FeatureFile.BundleEntry;
import dev.quoin.common.karaf.FeatureFile.Feature;
import dev.quoin.gocompat.flags.Spaces;
import dev.quoin.os.Text;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The features and bundles of an unpacked distribution. */
public final class Distribution {
    private static final String PREFIX = "quoin-";

    /** In a list of features, {@code -NAME} leaves out Quoin's bundle of that name, as it does for the launcher. */
    static final String WITHOUT = "-";

    /** A bundle's jar and its start level. */
    public record Jar(Path file, int startLevel) {}

    private final Path home;
    private final List<Path> featureFiles;
    private final Map<String, Feature> known = new LinkedHashMap<>();

    private Distribution(Path home, List<Path> featureFiles) {
        this.home = home;
        this.featureFiles = featureFiles;
    }

    /**
     * Reads the feature files, {@code features/*.xml}, of the distribution in a directory.
     *
     * @throws IllegalArgumentException if they cannot be read
     */
    public static Distribution at(Path home) {
        Path absolute = home.toAbsolutePath().normalize();
        try (Stream<Path> files = Files.list(absolute.resolve("features"))) {
            Distribution distribution = new Distribution(
                    absolute,
                    files.filter(file -> file.toString().endsWith(".xml"))
                            .sorted()
                            .toList());
            for (Path file : distribution.featureFiles) {
                distribution.known.putAll(FeatureFile.readRefusingDoctype(file));
            }
            return distribution;
        } catch (IOException e) {
            throw new IllegalArgumentException(absolute + " is not an unpacked Quoin distribution: " + e, e);
        }
    }

    /**
     * Returns the bundles of the given features and their dependencies, without duplicates and sorted by start level.
     * A name such as {@code -wal} leaves out that bundle.
     *
     * @throws IllegalArgumentException if a feature or a bundle is unknown
     */
    public List<Jar> bundles(List<String> features) {
        Map<Path, Jar> jars = new LinkedHashMap<>();
        for (String name : expand(features)) {
            for (BundleEntry bundle : feature(name).bundles()) {
                Path file = file(bundle.url());
                jars.putIfAbsent(file, new Jar(file, bundle.startLevel()));
            }
        }
        features.stream()
                .filter(name -> name.startsWith(WITHOUT))
                .forEach(name -> filesOf(name.substring(WITHOUT.length())).forEach(jars::remove));
        return jars.values().stream()
                .sorted(Comparator.comparingInt(Jar::startLevel))
                .toList();
    }

    /** The jars of one of Quoin's bundles, or of the user's bundle that has replaced it. */
    private List<Path> filesOf(String name) {
        String bundle = name.replaceFirst("^dev\\.quoin\\.", "");
        List<Path> files = known.values().stream()
                .flatMap(feature -> feature.bundles().stream())
                .map(BundleEntry::url)
                .filter(url -> url.startsWith("mvn:dev.quoin/" + bundle + "/")
                        || url.startsWith("mvn:own/dev.quoin." + bundle + "/"))
                .map(this::file)
                .toList();
        if (files.isEmpty()) {
            throw new IllegalArgumentException("the distribution has no bundle \"" + name
                    + "\" to leave out; name one of Quoin's bundles, as in -wal");
        }
        return files;
    }

    /**
     * Returns the names of the given features and their dependencies, without the prefix {@code quoin-}.
     *
     * @throws IllegalArgumentException if a feature is unknown
     */
    public Set<String> needed(List<String> features) {
        return shortNames(expand(features).stream());
    }

    /** Those of {@code etc/features.cfg}. */
    List<String> defaultFeatures() {
        try {
            return Text.decode(Files.readAllBytes(home.resolve("etc/features.cfg")))
                    .lines()
                    .map(line -> line.replaceFirst("#.*", ""))
                    .flatMap(line -> Stream.of(line.split(",|" + Spaces.ANY, -1)))
                    .filter(name -> !name.isEmpty())
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The name that no other product's feature has in Karaf. */
    String fullName(String feature) {
        return known.containsKey(PREFIX + feature) ? PREFIX + feature : feature;
    }

    /** Without {@code felix.xml}, which holds what Karaf has itself. */
    List<Path> karafRepositories() {
        return featureFiles.stream().filter(file -> !file.endsWith("felix.xml")).toList();
    }

    Path system() {
        return home.resolve("system");
    }

    /** Returns the names of the features and their dependencies, each after those that it needs. */
    private Set<String> expand(List<String> features) {
        Set<String> found = new LinkedHashSet<>();
        Set<String> seen = new TreeSet<>();
        features.stream().filter(name -> !name.startsWith(WITHOUT)).forEach(name -> expand(name, seen, found));
        return found;
    }

    private void expand(String given, Set<String> seen, Set<String> found) {
        String name = fullName(given);
        if (seen.add(name)) {
            feature(name).features().forEach(needed -> expand(needed, seen, found));
            found.add(name);
        }
    }

    private Feature feature(String name) {
        Feature feature = known.get(name);
        if (feature == null) {
            throw new IllegalArgumentException("the distribution has no feature \"" + name + "\"; choose from "
                    + shortNames(known.keySet().stream()));
        }
        return feature;
    }

    private static Set<String> shortNames(Stream<String> names) {
        return names.map(name -> name.startsWith(PREFIX) ? name.substring(PREFIX.length()) : name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** {@code mvn:group/artifact/version[/type[/classifier]]} in Maven's layout. */
    private Path file(String url) {
        String[] part = url.substring("mvn:".length()).split("/", -1);
        String ending = (part.length > 4 ? "-" + part[4] : "") + "." + (part.length > 3 ? part[3] : "jar");
        return system().resolve(part[0].replace('.', '/'))
                .resolve(part[1])
                .resolve(part[2])
                .resolve(part[1] + "-" + part[2] + ending);
    }
}
