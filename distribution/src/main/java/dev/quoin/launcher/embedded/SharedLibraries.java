package dev.quoin.launcher.embedded;

import dev.quoin.common.karaf.FeatureFile.BundleEntry;
import dev.quoin.launcher.flags.Refusal;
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
 * The library bundles that are on the launcher's own class path. Each framework exports their packages from the system
 * bundle instead of installing them, so that the members in one JVM load and compile them only once.
 *
 * @param manifests the main manifest attributes of each jar
 */
public record SharedLibraries(Map<Path, Attributes> manifests) {

    /** The bundles on a class loader's path; none unless it is a {@link URLClassLoader}. */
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

    /** The framework properties that export the libraries' packages. */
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
