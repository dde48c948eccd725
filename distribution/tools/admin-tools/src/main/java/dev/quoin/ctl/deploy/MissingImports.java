package dev.quoin.ctl.deploy;

import dev.quoin.deploy.format.Artifact;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;

/** Finds the packages that a bundle's classes use, and that it neither imports nor contains. Such a bundle starts, and fails later. */
public final class MissingImports {
    private static final int CLASS_BYTES_MAX = 16 << 20;
    public static final String UNREADABLE = "cannot check the imports of ";
    private static final int SHOWN_MAX = 10;

    private final UsedPackages used = new UsedPackages();
    private final Set<String> contained = new HashSet<>();

    private MissingImports() {}

    /** Returns a warning for each such package. */
    public static List<String> of(Path jar) {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(jar))) {
            Attributes headers = Artifact.headers(jar);
            if (headers.getValue("Require-Bundle") != null) {
                // Only a member knows what the required bundles export.
                return List.of();
            }
            MissingImports search = new MissingImports();
            search.read(new ZipInputStream(in), names(headers.getValue("Bundle-ClassPath")));
            return search.warnings(String.valueOf(jar.getFileName()), headers);
        } catch (IOException | RuntimeException e) {
            return List.of(UNREADABLE + jar.getFileName() + ": " + e);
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

    private List<String> warnings(String jar, Attributes headers) {
        List<String> visible = new ArrayList<>(List.of("java.*"));
        visible.addAll(names(headers.getValue("Import-Package")));
        visible.addAll(names(headers.getValue("DynamicImport-Package")));
        List<String> all = used.users.entrySet().stream()
                .filter(use -> !contained.contains(use.getKey())
                        && visible.stream().noneMatch(pattern -> matches(pattern, use.getKey())))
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

    private static boolean matches(String pattern, String name) {
        return pattern.endsWith("*")
                ? name.startsWith(pattern.substring(0, pattern.length() - 1))
                : name.equals(pattern);
    }

    /** Returns the names in an OSGi header, without their attributes and directives. */
    private static List<String> names(@Nullable String header) {
        return header == null
                ? List.of()
                : Stream.of(header.replaceAll("=\\s*\"[^\"]*\"", "=").split("[,;]", -1))
                        .filter(part -> !part.contains("="))
                        .map(part -> part.replace("\"", "").strip())
                        .toList();
    }
}
