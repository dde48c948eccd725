package dev.quoin.licenses;

import static java.util.stream.Collectors.joining;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * The two calls of the build:
 *
 * <ul>
 *   <li>{@code bundle REPOSITORY CLASSES [SHADED]}, with the bundle's class path as its own. {@code SHADED} lists the
 *       libraries that the Shade plugin adds later, separated by commas
 *   <li>{@code distribution REPOSITORY HOME KAR VERSION}, for the unpacked archive and the extra files of the Karaf archive
 * </ul>
 */
public final class Main {
    private Main() {}

    public static void main(String[] arguments) throws IOException {
        LocalRepository repository = new LocalRepository(Path.of(arguments[1]));
        try {
            if (arguments[0].equals("bundle")) {
                List<Path> classPath = Arrays.stream(
                                System.getProperty("java.class.path").split(File.pathSeparator))
                        .map(Path::of)
                        .toList();
                Path classes = Path.of(arguments[2]);
                if (arguments.length > 3) {
                    List<String> shaded = List.of(arguments[3].split(",", -1));
                    writeNotices(repository, classes, Inventory.named(shaded, classPath, repository));
                } else {
                    bundle(repository, classes, classPath);
                }
            } else {
                distribution(repository, Path.of(arguments[2]), Path.of(arguments[3]), arguments[4]);
            }
        } catch (LicenseException e) {
            System.err.println("[ERROR] " + e.getMessage());
            System.exit(1);
        }
    }

    static void bundle(LocalRepository repository, Path classes, List<Path> classPath)
            throws IOException, LicenseException {
        writeNotices(repository, classes, Inventory.embedded(classes, classPath, repository));
    }

    private static void writeNotices(LocalRepository repository, Path classes, SortedSet<Library> embedded)
            throws IOException, LicenseException {
        if (embedded.isEmpty()) {
            throw new LicenseException(classes + " has no file of a library in the local repository");
        }
        Notices.write(classes.resolve("META-INF"), terms(embedded, repository));
        Files.writeString(
                classes.resolve(Inventory.EMBEDDED),
                embedded.stream().map(library -> library.coordinates() + "\n").collect(joining()));
    }

    static void distribution(LocalRepository repository, Path home, Path kar, String version)
            throws IOException, LicenseException {
        SortedMap<Library, SortedSet<String>> places = Inventory.below(List.of(home), repository);
        SortedMap<Library, Terms> libraries = terms(places.keySet(), repository);
        Notices.write(home, libraries);
        Files.writeString(home.resolve("sbom.cdx.json"), Sbom.of(version, libraries, places));
        // Karaf's plugin adds the features' bundles later. They are all in system/.
        Set<Library> forKaraf =
                Inventory.below(List.of(home.resolve("system")), repository).keySet();
        Notices.write(kar.resolve("META-INF"), terms(forKaraf, repository));
    }

    private static SortedMap<Library, Terms> terms(Set<Library> libraries, LocalRepository repository)
            throws IOException, LicenseException {
        SortedMap<Library, Terms> terms = new TreeMap<>();
        for (Library library : libraries) {
            terms.put(library, Terms.of(library, repository));
        }
        return terms;
    }
}
