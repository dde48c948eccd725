package dev.quoin.launcher.packaging;

import dev.quoin.common.karaf.FeatureFile.BundleEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The bundles of a distribution that the user's jars replace. Such a jar takes the bundle's place in every feature, with its start
 * level, and on the class paths of the tools.
 */
final class Replacements {
    private static final Pattern FEATURES = Pattern.compile("features/[^/]+\\.xml");
    private static final Pattern CLASS_PATH = Pattern.compile("lib/[^/]+\\.bundles");
    /** A URL in a features file, or a directory in a list of {@link BundleLists}. */
    private static final Pattern BUNDLE = Pattern.compile("(mvn:|system/)[^\\s<]+");

    private final Map<String, String> successors = new HashMap<>();

    /** The places are the paths of the two jars in the distribution. */
    void add(BundleEntry old, String oldPlace, BundleEntry successor, String newPlace) {
        successors.put(old.url(), successor.url());
        successors.put(directory(oldPlace), directory(newPlace));
    }

    private static String directory(String place) {
        return place.replaceFirst("/[^/]+/[^/]+$", "");
    }

    /** Returns the URL of the bundle that the distribution will have for this one. */
    String urlFor(BundleEntry bundle) {
        return successors.getOrDefault(bundle.url(), bundle.url());
    }

    /** Returns the new texts of those files that name a replaced bundle. */
    Map<String, String> rewrite(Map<String, Path> files) throws IOException {
        Map<String, String> texts = new HashMap<>();
        for (Map.Entry<String, Path> file : files.entrySet()) {
            if (!successors.isEmpty()
                    && (FEATURES.matcher(file.getKey()).matches()
                            || CLASS_PATH.matcher(file.getKey()).matches())) {
                String text = Files.readString(file.getValue());
                String changed = BUNDLE.matcher(text)
                        .replaceAll(found ->
                                Matcher.quoteReplacement(successors.getOrDefault(found.group(), found.group())));
                if (!changed.equals(text)) {
                    texts.put(file.getKey(), changed);
                }
            }
        }
        return texts;
    }
}
