package dev.quoin.launcher.embedded;

import dev.quoin.common.karaf.FeatureFile.BundleEntry;
import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.framework.BundleName;
import dev.quoin.launcher.framework.FeatureList;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Adds an application's jars to the bundles of a member's features. */
public final class FurtherBundles {
    private FurtherBundles() {}

    /** A jar that {@linkplain BundleName#replaces replaces} a bundle gets that one's start level. The others start last. */
    public static List<BundleEntry> add(List<BundleEntry> bundles, Collection<Path> jars, Path home) throws Refusal {
        List<BundleEntry> all = new ArrayList<>(bundles);
        for (Path jar : jars) {
            String url = jar.toUri().toString();
            int replaced = indexOfReplaced(bundles, jar, home);
            if (replaced < 0) {
                all.add(new BundleEntry(url, Integer.MAX_VALUE));
            } else {
                all.set(replaced, new BundleEntry(url, bundles.get(replaced).startLevel()));
            }
        }
        return all;
    }

    private static int indexOfReplaced(List<BundleEntry> bundles, Path jar, Path home) throws Refusal {
        Optional<BundleName> name = nameOf(jar);
        for (int i = 0; name.isPresent() && i < bundles.size(); i++) {
            if (nameOf(FeatureList.jar(home, bundles.get(i).url()))
                    .filter(name.get()::replaces)
                    .isPresent()) {
                return i;
            }
        }
        return -1;
    }

    /** Empty for what is no bundle's jar. The framework decides whether it can install that. */
    private static Optional<BundleName> nameOf(Path jar) {
        try {
            return Optional.of(BundleName.of(jar));
        } catch (Refusal noBundle) {
            return Optional.empty();
        }
    }
}
