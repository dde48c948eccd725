package dev.quoin.ctl.deploy;

import dev.quoin.common.manifest.BundleManifest;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Finds the packages that a bundle's classes use, and that it neither imports nor contains. Such a bundle starts, and fails later. */
public final class MissingImports {
    private static final int CLASS_BYTES_MAX = 16 << 20;

    private static final int SHOWN_MAX = 10;

    private final UsedPackages used = new UsedPackages();
    private final Set<String> contained = new HashSet<>();

    private MissingImports() {}

    /** Returns a warning for each such package, and throws if the jar or one of its classes cannot be read. */
    public static List<String> of(Path jar) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(jar))) {
            BundleManifest manifest = BundleManifest.read(jar);
            if (manifest.requiresBundles()) {
                // Only a member knows what the required bundles export.
                return List.of();
            }
            MissingImports search = new MissingImports();
            search.read(new ZipInputStream(in), manifest.names("Bundle-ClassPath"));
            return search.warnings(String.valueOf(jar.getFileName()), manifest);
        } catch (RuntimeException malformedClass) {
            throw new IOException(malformedClass);
        }
    }

    private void read(ZipInputStream jar, List<String> classPath) throws IOException {
        for (ZipEntry entry = jar.getNextEntry(); entry != null; entry = jar.getNextEntry()) {
            String name = entry.getName();
            if (name.endsWith(".class") && !name.startsWith("META-INF/")) {
                contained.add(used.read(jar.readNBytes(CLASS_BYTES_MAX)));
            } else if (!entry.isDirectory() && (classPath.contains(name) || classPath.contains("/" + name))) {
                read(new ZipInputStream(jar), List.of());
            }
        }
    }

    private List<String> warnings(String jar, BundleManifest manifest) {
        List<String> all = used.users.entrySet().stream()
                .filter(use -> !contained.contains(use.getKey())
                        && !use.getKey().startsWith("java.")
                        && !manifest.mayImport(use.getKey()))
                .map(use -> jar + " neither imports nor contains the package " + use.getKey() + ", which "
                        + use.getValue() + " uses; add it to Import-Package")
                .toList();
        return all.size() <= SHOWN_MAX
                ? all
                : Stream.concat(
                                all.stream().limit(SHOWN_MAX),
                                Stream.of(jar + " lacks " + (all.size() - SHOWN_MAX) + " more packages"))
                        .toList();
    }
}
