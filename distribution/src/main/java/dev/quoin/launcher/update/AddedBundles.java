package dev.quoin.launcher.update;

import dev.quoin.launcher.flags.Refusal;
import dev.quoin.os.FailureText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.Version;

/**
 * Repeats {@code quoin bundle install} and {@code uninstall} at a start. The directory holds the installed jars, and for each
 * uninstalled bundle of the distribution an empty file {@code <its jar>.uninstalled}.
 *
 * <p>An added bundle that no longer fits, as after an upgrade, is reported and does not keep the member from starting.
 */
public final class AddedBundles {
    /** The start level of the client APIs. */
    public static final int START_LEVEL = 30;

    private static final String UNINSTALLED = ".uninstalled";

    private final @Nullable Path directory;
    private final Consumer<String> warnings;
    private final List<Bundle> installed = new ArrayList<>();

    /** @param directory null or nonexistent if no bundle was installed by command */
    public AddedBundles(@Nullable String directory, Consumer<String> warnings) {
        this.directory = directory == null ? null : Path.of(directory);
        this.warnings = warnings;
    }

    /**
     * Whether a jar of the distribution is to be left out. That holds for every version of it, so that an upgrade keeps it out. But if an
     * earlier version was uninstalled and then installed again by command, this one takes its place.
     */
    public boolean isUninstalled(Path jar) throws Refusal {
        String name = String.valueOf(jar.getFileName());
        List<String> markers = files(directory, ".jar" + UNINSTALLED).stream()
                .map(marker -> String.valueOf(marker.getFileName()))
                .filter(marker -> withoutVersion(marker).equals(withoutVersion(name)))
                .toList();
        return markers.contains(name + UNINSTALLED) || (!markers.isEmpty() && !hasEarlierCopy(jar));
    }

    private boolean hasEarlierCopy(Path jar) {
        try {
            Attributes own = manifest(jar);
            String symbolicName =
                    String.valueOf(own.getValue(Constants.BUNDLE_SYMBOLICNAME)).split(";", -1)[0];
            Attributes added = manifest(Objects.requireNonNull(directory).resolve(symbolicName.strip() + ".jar"));
            return version(added).compareTo(version(own)) < 0;
        } catch (IOException | IllegalArgumentException noSuchCopy) {
            return false;
        }
    }

    private static Attributes manifest(Path jar) throws IOException {
        try (JarFile file = new JarFile(jar.toFile())) {
            Manifest manifest = file.getManifest();
            return manifest == null ? new Attributes() : manifest.getMainAttributes();
        }
    }

    private static Version version(Attributes manifest) {
        return Version.parseVersion(manifest.getValue(Constants.BUNDLE_VERSION));
    }

    private static String withoutVersion(String fileName) {
        return fileName.replaceFirst("(-\\d+\\.\\d.*)?\\.jar(\\.uninstalled)?$", "");
    }

    /** Installs the jars. The distribution's bundles must be installed before: they take precedence. */
    public List<Bundle> install(BundleContext context, Updates updates) throws Refusal {
        for (Path jar : jars(directory)) {
            try {
                Bundle bundle = updates.installAdded(context, jar);
                if (isDuplicate(context, bundle)) {
                    updates.installed().remove(bundle);
                    bundle.uninstall();
                    warnings.accept("ignoring " + jar + ": " + bundle.getSymbolicName()
                            + " is already installed; delete the file");
                } else {
                    installed.add(bundle);
                    warnOfEarlierRelease(context, bundle, jar);
                }
            } catch (Refusal | BundleException e) {
                if (!isInstalled(context, jar)) {
                    // It may be a filter or a provider, without which the member must not serve.
                    throw new Refusal(
                            Refusal.Form.FATAL,
                            e.getMessage() + "; replace " + jar + ", or delete it to run without that bundle");
                }
                warnings.accept("ignoring " + jar + ": " + e.getMessage());
            }
        }
        return installed;
    }

    /** Whether the framework has a bundle with the jar's symbolic name. */
    private static boolean isInstalled(BundleContext context, Path jar) {
        try {
            String name = String.valueOf(manifest(jar).getValue("Bundle-SymbolicName"))
                    .replaceFirst("\\s*;.*", "");
            return Arrays.stream(context.getBundles()).anyMatch(bundle -> name.equals(bundle.getSymbolicName()));
        } catch (IOException unreadable) {
            return false;
        }
    }

    /** One of Quoin's own bundles that was installed by command is not replaced by an upgrade. */
    private void warnOfEarlierRelease(BundleContext context, Bundle bundle, Path jar) {
        boolean earlier = String.valueOf(bundle.getSymbolicName()).startsWith("dev.quoin.")
                && Arrays.stream(context.getBundles())
                        .anyMatch(api -> "dev.quoin.api".equals(api.getSymbolicName())
                                && api.getVersion().compareTo(bundle.getVersion()) > 0);
        if (earlier) {
            warnings.accept(jar + " has the version " + bundle.getVersion()
                    + " and lacks the fixes of this release; replace it with quoin bundle update");
        }
    }

    /** The jars in a directory, which may be null or nonexistent. */
    static List<Path> jars(@Nullable Path directory) throws Refusal {
        return files(directory, ".jar");
    }

    private static List<Path> files(@Nullable Path directory, String suffix) throws Refusal {
        if (directory == null || !Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .filter(file -> !String.valueOf(file.getFileName()).startsWith("."))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new Refusal(Refusal.Form.FATAL, "cannot read " + directory + ": " + FailureText.of(e, directory));
        }
    }

    private static boolean isDuplicate(BundleContext context, Bundle bundle) {
        return Arrays.stream(context.getBundles())
                .anyMatch(other ->
                        !other.equals(bundle) && Objects.equals(other.getSymbolicName(), bundle.getSymbolicName()));
    }

    public boolean contains(Bundle bundle) {
        return installed.contains(bundle);
    }

    /** Reports an added bundle that did not start. */
    public void failed(Bundle bundle, BundleException failure) {
        warnings.accept("the installed bundle " + bundle.getSymbolicName() + " does not start: " + failure.getMessage()
                + "; update or uninstall it with quoin bundle");
    }
}
