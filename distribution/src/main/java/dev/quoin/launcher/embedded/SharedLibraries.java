package dev.quoin.launcher.embedded;

import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.framework.FeatureFile.BundleEntry;
import dev.quoin.launcher.framework.FeatureList;
import dev.quoin.launcher.process.ServerFramework;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import org.osgi.framework.Constants;

/**
 * Bundles of a distribution that are on the launcher's own class path: each framework exports their packages as its own
 * instead of installing them. So several members in one process load and compile them once, and not one by one.
 *
 * @param manifests for each jar the main part of its manifest
 */
public record SharedLibraries(Map<Path, Attributes> manifests) {

    /** Those that a class loader has, where it is one with a list of jars. */
    public static SharedLibraries of(ClassLoader loader, Path home) throws IOException {
        Map<Path, Attributes> manifests = new LinkedHashMap<>();
        if (loader instanceof URLClassLoader listed) {
            Path bundles = home.resolve("system");
            for (URL url : listed.getURLs()) {
                Path jar = path(url);
                if (jar.startsWith(bundles)) {
                    manifests.put(jar, manifest(jar));
                }
            }
        }
        return new SharedLibraries(manifests);
    }

    /** The bundles that are left to install. */
    public List<BundleEntry> without(List<BundleEntry> bundles, Path home) throws Refusal {
        List<BundleEntry> left = new ArrayList<>();
        for (BundleEntry bundle : bundles) {
            if (!manifests.containsKey(FeatureList.jar(home, bundle.url()))) {
                left.add(bundle);
            }
        }
        return left;
    }

    /** The framework's properties that make it export them. */
    public Map<String, String> properties() {
        List<String> exported = new ArrayList<>(values(Constants.EXPORT_PACKAGE));
        exported.add(ServerFramework.SYSTEM_PACKAGES);
        return Map.of(Constants.FRAMEWORK_SYSTEMPACKAGES_EXTRA, String.join(",", exported));
    }

    /** Classes that {@link SharedActivators} starts. */
    public List<String> activators() {
        return values(Constants.BUNDLE_ACTIVATOR);
    }

    private List<String> values(String header) {
        return manifests.values().stream()
                .map(manifest -> manifest.getValue(header))
                .filter(Objects::nonNull)
                .toList();
    }

    private static Path path(URL url) throws IOException {
        try {
            return Path.of(url.toURI());
        } catch (URISyntaxException e) {
            throw new IOException(url + " is not a file", e);
        }
    }

    private static Attributes manifest(Path jar) throws IOException {
        try (JarFile file = new JarFile(jar.toFile())) {
            return file.getManifest().getMainAttributes();
        }
    }
}
