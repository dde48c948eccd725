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
 * Installs bundles, preferring jars of the member's directory for updates. Such a jar has the name of the distribution's,
 * version and all: a newer distribution's bundle is another one. The bundle's location stays the distribution's jar, so
 * that it can go back there.
 */
public final class Updates {
    private final @Nullable Path directory;
    private final List<Bundle> installed = new ArrayList<>();

    /** Null or a directory that is not there: none is preferred. */
    public Updates(@Nullable String directory) {
        this.directory = directory == null ? null : Path.of(directory);
    }

    /** The bundles that are other ones than the distribution's. */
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
