package dev.quoin.launcher.packaging;

import dev.quoin.gocompat.karaf.FeatureFile.BundleEntry;
import dev.quoin.gocompat.os.FailureText;
import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.flags.Refusal.Form;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.osgi.framework.Constants;

/**
 * A user's bundle that is added to a distribution. It is stored below {@code system/} by its symbolic name and version,
 * whatever its file was called.
 */
public record OwnBundle(Path jar, BundleEntry entry) {
    private static final String GROUP = "own";
    private static final String SUFFIX = ".jar";
    /** The start level of the client APIs. The member binds engines and services that start after it. */
    private static final int START_LEVEL = 30;

    /** Reads one jar, or all jars directly in a directory in the order of their names. */
    public static List<OwnBundle> of(Path place) throws Refusal {
        List<Path> jars = List.of(place);
        if (!Files.exists(place) && !place.toString().endsWith(SUFFIX)) {
            // A build with no bundles to add does not create the directory.
            jars = List.of();
        } else if (Files.isDirectory(place)) {
            try (Stream<Path> files = Files.list(place)) {
                jars = files.filter(file -> file.toString().endsWith(SUFFIX))
                        .sorted()
                        .toList();
            } catch (IOException e) {
                throw new Refusal(Form.RAW, "cannot read " + place + ": " + FailureText.of(e, place));
            }
        }
        List<OwnBundle> bundles = new ArrayList<>();
        for (Path jar : jars) {
            bundles.add(read(jar));
        }
        return bundles;
    }

    private static OwnBundle read(Path jar) throws Refusal {
        try (JarFile file = new JarFile(jar.toFile())) {
            Manifest manifest = file.getManifest();
            String name =
                    manifest == null ? null : manifest.getMainAttributes().getValue(Constants.BUNDLE_SYMBOLICNAME);
            if (name == null) {
                throw new Refusal(Form.RAW, jar + " is not a bundle: its manifest has no Bundle-SymbolicName");
            }
            String version = manifest.getMainAttributes().getValue(Constants.BUNDLE_VERSION);
            String url = "mvn:" + GROUP + "/" + name.split(";", 2)[0].strip() + "/"
                    + (version == null ? "0.0.0" : version.strip());
            return new OwnBundle(jar, new BundleEntry(url, START_LEVEL));
        } catch (IOException e) {
            throw new Refusal(Form.RAW, "cannot read " + jar + ": " + FailureText.of(e, jar));
        }
    }
}
