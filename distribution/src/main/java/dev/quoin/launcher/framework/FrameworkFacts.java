package dev.quoin.launcher.framework;

import dev.quoin.launcher.flags.Refusal;
import dev.quoin.settings.flags.Settings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** What bundles may ask of the launcher, as framework properties. */
public final class FrameworkFacts {
    /** Where jars are that this member prefers to the distribution's. */
    public static final String UPDATES = "quoin.updates";

    /** Where bundles are that were installed by command; also the directory's name. */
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
