package dev.quoin.itests.architecture;

import aQute.bnd.header.Attrs;
import aQute.bnd.header.OSGiHeader;
import aQute.bnd.header.Parameters;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/**
 * A bundle, tool or test kit as it was built last.
 *
 * @param name its artifact id
 */
record BuiltBundle(String name, Path directory, Manifest manifest) {
    static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    /** The folders that are not named after their artifact, whose released id does not say what it holds. */
    private static final Map<String, String> NAME_BY_FOLDER =
            Map.of("admin-tools", "ctl", "kubernetes-decoder", "kubernetes");

    /** Every bundle that was built, by name. */
    static List<BuiltBundle> all() throws IOException {
        List<BuiltBundle> bundles = new ArrayList<>();
        for (Path folder : folders()) {
            if (Files.exists(manifestOf(folder))) {
                try (InputStream in = Files.newInputStream(manifestOf(folder))) {
                    String name = folder.getFileName().toString();
                    bundles.add(new BuiltBundle(NAME_BY_FOLDER.getOrDefault(name, name), folder, new Manifest(in)));
                }
            }
        }
        return bundles;
    }

    static BuiltBundle of(String name) throws IOException {
        return all().stream()
                .filter(bundle -> bundle.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static List<Path> folders() throws IOException {
        List<Path> modules = new ArrayList<>();
        for (String parent : List.of("bundles", "distribution/tools", "distribution/kits")) {
            try (Stream<Path> folders = Files.list(ROOT.resolve(parent))) {
                folders.filter(folder -> Files.exists(folder.resolve("src"))).forEach(modules::add);
            }
        }
        modules.sort(Comparator.comparing(Path::getFileName));
        return modules;
    }

    private static Path manifestOf(Path folder) {
        return folder.resolve("target/bundle/META-INF/MANIFEST.MF");
    }

    /** Whether golden files are to be rewritten; {@code -Drewrite} alone arrives as {@code true}. */
    static boolean rewrite() {
        return !System.getProperty("rewrite", "no").equals("no");
    }

    /** Folders of bundles that were not built: build them before this module. */
    static List<String> missing() throws IOException {
        return folders().stream()
                .filter(folder -> !Files.exists(manifestOf(folder)))
                .map(folder -> folder.getFileName().toString())
                .toList();
    }

    Path classes() {
        return directory.resolve("target/bundle");
    }

    /** The bundle's own root package. */
    String rootPackage() {
        return "dev.quoin." + name;
    }

    Collection<String> imports() {
        return header("Import-Package").keySet();
    }

    Parameters header(String name) {
        String value = manifest.getMainAttributes().getValue(name);
        return value == null ? new Parameters() : OSGiHeader.parseHeader(value);
    }

    String text(String name) {
        String value = manifest.getMainAttributes().getValue(name);
        return value == null ? "" : value;
    }

    /** The manifest, one requirement or capability a line, sorted. */
    String summary() {
        StringBuilder text = new StringBuilder();
        for (String name : List.of("Import-Package", "Export-Package", "Provide-Capability", "Require-Capability")) {
            TreeSet<String> lines = new TreeSet<>();
            for (Map.Entry<String, Attrs> clause : header(name).entrySet()) {
                Attrs attributes = clause.getValue();
                // Follows from the classes, and would bury what is of interest.
                attributes.remove("uses:");
                // Changes with every release.
                attributes.remove("release");
                String key = clause.getKey().replaceAll("~+$", "");
                lines.add("  " + key + (attributes.isEmpty() ? "" : " " + attributes));
            }
            text.append(name).append('\n');
            lines.forEach(line -> text.append(line).append('\n'));
        }
        return text.toString();
    }
}
