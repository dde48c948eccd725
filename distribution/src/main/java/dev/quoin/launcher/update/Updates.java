package dev.quoin.launcher.update;

import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.flags.Refusal.Form;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;

/**
 * Installs bundles, preferring the jars in the member's directory of updates. Such a jar has the file name of the
 * distribution's jar, including the version, so it does not apply to another release. The bundle's location remains the
 * distribution's jar, so that the update can be reverted.
 */
public final class Updates {
    private final @Nullable Path directory;
    private final List<Bundle> installed = new ArrayList<>();

    /** @param directory null or nonexistent if there are no updates */
    public Updates(@Nullable String directory) {
        this.directory = directory == null ? null : Path.of(directory);
    }

    /** The bundles that were installed from an updated jar. */
    public List<Bundle> installed() {
        return installed;
    }

    public Bundle install(BundleContext context, Path jar, String location) throws Refusal {
        if (!Files.isReadable(jar)) {
            throw new Refusal(Form.FATAL, "bundle of a chosen feature is missing: " + jar);
        }
        Path update = directory == null ? null : directory.resolve(jar.getFileName());
        try {
            if (update == null || !Files.exists(update)) {
                return context.installBundle(location);
            }
            try (InputStream in = Files.newInputStream(update)) {
                Bundle bundle = context.installBundle(location, in);
                installed.add(bundle);
                return bundle;
            }
        } catch (BundleException | IOException e) {
            throw new Refusal(
                    Form.FATAL,
                    "bundle cannot be installed: " + (update == null || !Files.exists(update) ? jar : cure(update))
                            + ": " + e.getMessage());
        }
    }

    private static String cure(Path update) {
        return update + " (an update; remove it to use the distribution's jar)";
    }
}
