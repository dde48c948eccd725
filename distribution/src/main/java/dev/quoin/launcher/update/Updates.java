package dev.quoin.launcher.update;

import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.flags.Refusal.Form;
import dev.quoin.os.FailureText;
import dev.quoin.settings.update.UpdateNames;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;

/**
 * Installs bundles, preferring the jars in the member's directory of updates, which the bundle {@code operations} writes. The
 * bundle's location remains the original jar, so that the update can be reverted.
 *
 * <p>An update's {@linkplain UpdateNames name} ties it to one build of the distribution's jar.
 * An update that does not apply stays where it is, for a return to the build that it was made on.
 */
public final class Updates {
    private final Set<Path> unused = new TreeSet<>();
    private final Consumer<String> warnings;
    private final List<Bundle> installed = new ArrayList<>();

    /** @param directory null or nonexistent if there are no updates */
    public Updates(@Nullable String directory, Consumer<String> warnings) {
        this.warnings = warnings;
        try {
            unused.addAll(AddedBundles.jars(directory == null ? null : Path.of(directory)));
        } catch (Refusal unreadable) {
            warnings.accept(
                    "no bundle update is applied: " + unreadable.reason() + "; correct its permissions and restart");
        }
    }

    /** The bundles that were installed from an updated jar. */
    public List<Bundle> installed() {
        return installed;
    }

    /** Installs a jar of the distribution. */
    public Bundle install(BundleContext context, Path jar, String location) throws Refusal {
        if (!Files.isReadable(jar)) {
            throw new Refusal(
                    Form.FATAL,
                    "a bundle of a chosen feature is missing: " + jar
                            + "; install the distribution again, or remove that feature from etc/features.cfg"
                            + " or QUOIN_FEATURES. A custom distribution must be packed again with that feature");
        }
        String prefix = UpdateNames.prefix(jar);
        boolean candidates = unused.stream().anyMatch(file -> name(file).startsWith(prefix));
        return install(context, jar, location, candidates ? take(updateName(jar)) : null);
    }

    /** Installs a jar that was added by command. It does not change with the distribution, so its update has the same name. */
    Bundle installAdded(BundleContext context, Path jar) throws Refusal {
        return install(context, jar, jar.toUri().toString(), take(name(jar)));
    }

    /** Reports the updates that replace none of the jars installed so far. */
    public void warnOfUnused() {
        for (Path update : unused) {
            String reason = UpdateNames.recordsOriginal(name(update))
                    ? "the jar that it replaced has changed, or is not among the chosen features"
                    : "it does not record the jar that it replaced";
            warnings.accept("the bundle update " + update + " is set aside: " + reason
                    + "; if it is still needed, repeat it with quoin bundle update, and then delete the file");
        }
    }

    private Bundle install(BundleContext context, Path jar, String location, @Nullable Path update) throws Refusal {
        try {
            if (update == null) {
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
                    "bundle cannot be installed: " + (update == null ? jar : cure(update)) + ": " + e.getMessage());
        }
    }

    private @Nullable Path take(String name) {
        Path update = unused.stream()
                .filter(file -> name(file).equals(name))
                .findFirst()
                .orElse(null);
        if (update != null) {
            unused.remove(update);
        }
        return update;
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }

    private static String updateName(Path jar) throws Refusal {
        try {
            return UpdateNames.of(jar);
        } catch (IOException e) {
            throw new Refusal(Form.FATAL, "cannot read " + jar + ": " + FailureText.of(e, jar));
        }
    }

    private static String cure(Path update) {
        return update + " (an update; remove it to use the distribution's jar)";
    }
}
