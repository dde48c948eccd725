package dev.quoin.launcher.packaging;

import dev.quoin.common.karaf.FeatureFile.BundleEntry;
import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.flags.Refusal.Form;
import dev.quoin.launcher.framework.BundleName;
import dev.quoin.launcher.framework.FeatureList;
import dev.quoin.os.FailureText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A user's bundle that is added to a distribution. It is stored below {@code system/} by its symbolic name and version,
 * whatever its file was called.
 */
public record OwnBundle(Path jar, BundleEntry entry, BundleName name) {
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
        BundleName name = BundleName.of(jar);
        String url = FeatureList.OWN_URL + name.symbolicName() + "/" + name.version();
        return new OwnBundle(jar, new BundleEntry(url, START_LEVEL), name);
    }
}
