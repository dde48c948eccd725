package dev.quoin.launcher.framework;

import dev.quoin.launcher.flags.Refusal;
import dev.quoin.settings.flags.Settings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The framework properties by which the launcher passes information to bundles. */
public final class FrameworkFacts {
    /** The property for the directory of updated jars, which override the distribution's. */
    public static final String UPDATES = "quoin.updates";

    /** The property for the directory of bundles installed by command, and also that directory's name. */
    public static final String BUNDLES = "quoin.bundles";

    private static final String DIRECTORY = "quoin.updates";

    private FrameworkFacts() {}

    public static Map<String, String> of(Settings settings, FeatureList features, List<String> chosen) throws Refusal {
        return Map.of(
                UPDATES,
                Path.of(settings.text("data-dir"))
                        .resolve(DIRECTORY)
                        .toAbsolutePath()
                        .toString(),
                BUNDLES,
                Path.of(settings.text("data-dir"), BUNDLES).toAbsolutePath().toString(),
                "quoin.data.dir",
                Path.of(settings.text("data-dir")).toAbsolutePath().toString(),
                "quoin.features.known",
                String.join(",", features.names()),
                "quoin.features.installed",
                String.join(",", features.installed(chosen)));
    }
}
