package dev.quoin.launcher.framework;

import dev.quoin.common.karaf.FeatureFile;
import dev.quoin.common.karaf.FeatureFile.BundleEntry;
import dev.quoin.common.karaf.FeatureFile.Feature;
import dev.quoin.gocompat.flags.Quoted;
import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.flags.Refusal.Form;
import dev.quoin.os.FailureText;
import dev.quoin.settings.flags.Settings;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A distribution's features, and the bundles of those that {@code QUOIN_FEATURES} or {@code etc/features.cfg} selects.
 */
public final class FeatureList {
    /** The beginning of the URL of each bundle that a user has packed into a distribution. */
    public static final String OWN_URL = "mvn:own/";

    private static final String CHOICE_FILE = "etc/features.cfg";
    private static final String PREFIX = "quoin-";

    /** In a list of features, {@code -NAME} leaves out Quoin's bundle of that name, with or without {@code dev.quoin.}. */
    private static final String WITHOUT = "-";

    private final Map<String, Feature> known;

    FeatureList(Map<String, Feature> known) {
        this.known = known;
    }

    /** Reads all files in {@code features/} of a distribution. */
    public static FeatureList of(Path home) throws Refusal {
        Map<String, Feature> known = new HashMap<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(home.resolve("features"), "*.xml")) {
            for (Path file : files) {
                known.putAll(FeatureFile.read(file));
            }
        } catch (IOException e) {
            throw new Refusal(Form.FATAL, "cannot read the distribution's features: " + FailureText.of(e));
        }
        return new FeatureList(known);
    }

    /** The names chosen: those of the variable if it has any, else those of the file. */
    public static List<String> chosen(Path home, String variable) throws Refusal {
        if (!variable.isBlank()) {
            return names(variable);
        }
        StringBuilder content = new StringBuilder();
        try {
            String text = ConfigurationFiles.plainSpaces(ConfigurationFiles.text(home.resolve(CHOICE_FILE)));
            for (String line : text.lines().toList()) {
                content.append(line.replaceFirst("#.*", "")).append(' ');
            }
        } catch (IOException e) {
            throw new Refusal(
                    Form.FATAL,
                    "cannot read " + CHOICE_FILE + ": " + FailureText.of(e)
                            + "; restore the file, or name the features in QUOIN_FEATURES");
        }
        return names(content.toString());
    }

    /** Adds the features without which a member that has public keys, {@code --members} or {@code --join} would never serve. */
    public static List<String> withImplied(List<String> chosen, Settings settings) {
        Set<String> all = new LinkedHashSet<>(chosen);
        if (!settings.list("deploy-public-keys").stream().allMatch(String::isBlank)) {
            all.add("deploy");
        }
        if (settings.listsMembers()) {
            all.add("cluster");
        }
        if (settings.joins()) {
            all.addAll(List.of("cluster", "discovery"));
        }
        return List.copyOf(all);
    }

    private static List<String> names(String text) {
        return Arrays.stream(text.split("[,\\s]+", -1))
                .filter(name -> !name.isEmpty())
                .toList();
    }

    /** The bundles of features and of all that they need, each once, by start level and then in the order of the files. */
    public List<BundleEntry> expand(List<String> names) throws Refusal {
        Map<String, BundleEntry> bundles = new LinkedHashMap<>();
        Set<String> seen = new LinkedHashSet<>();
        for (String name : names) {
            if (!name.startsWith(WITHOUT)) {
                expand(name, seen, bundles);
            }
        }
        for (String name : names) {
            if (name.startsWith(WITHOUT)) {
                bundles.keySet().removeAll(urlsOf(name.substring(WITHOUT.length())));
            }
        }
        List<BundleEntry> sorted = new ArrayList<>(bundles.values());
        sorted.sort(Comparator.comparingInt(BundleEntry::startLevel));
        return sorted;
    }

    /** The URLs by which the features name one of Quoin's bundles, or the user's jar that has replaced it. */
    private List<String> urlsOf(String name) throws Refusal {
        String bundle = name.replaceFirst("^dev\\.quoin\\.", "");
        List<String> urls = known.values().stream()
                .flatMap(feature -> feature.bundles().stream())
                .map(BundleEntry::url)
                .filter(url -> url.startsWith("mvn:dev.quoin/" + bundle + "/")
                        || url.startsWith(OWN_URL + "dev.quoin." + bundle + "/"))
                .toList();
        if (urls.isEmpty()) {
            throw new Refusal(
                    Form.FATAL,
                    "the distribution has no bundle " + Quoted.text(name)
                            + " to leave out; name one of Quoin's bundles, as in -wal");
        }
        return urls;
    }

    private void expand(String given, Set<String> seen, Map<String, BundleEntry> bundles) throws Refusal {
        String name = known.containsKey(PREFIX + given) ? PREFIX + given : given;
        if (!seen.add(name)) {
            return;
        }
        Feature feature = known.get(name);
        if (feature == null) {
            throw new Refusal(
                    Form.FATAL, "the distribution has no feature " + Quoted.text(name) + "; choose from " + names());
        }
        for (String needed : feature.features()) {
            expand(needed, seen, bundles);
        }
        feature.bundles().forEach(bundle -> bundles.putIfAbsent(bundle.url(), bundle));
    }

    /** The names of all features, each once. */
    List<String> names() {
        return shortNames(known.keySet());
    }

    /** A feature {@code quoin-NAME} is chosen and listed as {@code NAME}. */
    private static List<String> shortNames(Set<String> names) {
        return names.stream()
                .map(name -> name.startsWith(PREFIX) ? name.substring(PREFIX.length()) : name)
                .distinct()
                .sorted()
                .toList();
    }

    /** The names of features and of all that they need. */
    List<String> installed(List<String> names) throws Refusal {
        Set<String> seen = new LinkedHashSet<>();
        for (String name : names) {
            if (!name.startsWith(WITHOUT)) {
                expand(name, seen, new LinkedHashMap<>());
            }
        }
        return shortNames(seen);
    }

    @Nullable
    public Feature feature(String name) {
        return known.get(name);
    }

    /** Where a distribution keeps the jar of {@code mvn:group/artifact/version[/type[/classifier]]}. */
    public static Path jar(Path home, String url) throws Refusal {
        String[] part = url.startsWith("mvn:") ? url.substring("mvn:".length()).split("/", -1) : new String[0];
        if (part.length < 3 || part.length > 5) {
            throw new Refusal(
                    Form.FATAL,
                    "a feature names the bundle " + url + "; write it as mvn:GROUP/ARTIFACT/VERSION in features/*.xml");
        }
        String type = part.length > 3 ? part[3] : "jar";
        String classifier = part.length > 4 ? "-" + part[4] : "";
        return home.resolve("system")
                .resolve(part[0].replace('.', '/'))
                .resolve(part[1])
                .resolve(part[2])
                .resolve(part[1] + "-" + part[2] + classifier + "." + type);
    }
}
