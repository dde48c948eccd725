package dev.quoin.licenses;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Finds the third-party libraries in what is about to be packed. */
final class Inventory {
    /** In one of our jars: the coordinates of the libraries that it embeds, one on each line. */
    static final String EMBEDDED = "META-INF/licenses/embedded.txt";

    private static final String OWN = "dev/quoin/";

    /** Several libraries can have a shorter file in common, such as one with their version. */
    private static final int DISTINCTIVE_BYTES = 100;

    private Inventory() {}

    /** The libraries of a class path of which bnd has copied the jar, or a file of it, to {@code classes}, under any name. */
    static SortedSet<Library> embedded(Path classes, List<Path> classPath, LocalRepository repository)
            throws IOException {
        Set<List<Long>> contents = new HashSet<>();
        for (Path file : files(classes)) {
            if (!file.startsWith(classes.resolve("META-INF"))
                    && !file.startsWith(classes.resolve(OWN))
                    && Files.size(file) >= DISTINCTIVE_BYTES) {
                contents.add(sizeAndChecksum(file));
            }
        }
        SortedSet<Library> embedded = new TreeSet<>();
        for (Path jar : classPath) {
            if (repository.hasLibrary(jar)) {
                try (ZipFile zip = new ZipFile(jar.toFile())) {
                    if (contents.contains(sizeAndChecksum(jar))
                            || zip.stream()
                                    .anyMatch(entry -> contents.contains(List.of(entry.getSize(), entry.getCrc())))) {
                        embedded.add(repository.at(jar));
                    }
                }
            }
        }
        return embedded;
    }

    /** The libraries of a class path that are named as {@code GROUP:ARTIFACT} or {@code GROUP:*}. */
    static SortedSet<Library> named(List<String> names, List<Path> classPath, LocalRepository repository)
            throws IOException {
        SortedSet<Library> named = new TreeSet<>();
        for (Path jar : classPath) {
            if (repository.hasLibrary(jar)) {
                Library library = repository.at(jar);
                if (names.contains(library.group() + ":*")
                        || names.contains(library.group() + ":" + library.artifact())) {
                    named.add(library);
                }
            }
        }
        return named;
    }

    private static List<Long> sizeAndChecksum(Path file) throws IOException {
        CRC32 checksum = new CRC32();
        checksum.update(Files.readAllBytes(file));
        return List.of(Files.size(file), checksum.getValue());
    }

    /** The libraries below some directories, each with the relative paths of the jars that are it or embed it. */
    static SortedMap<Library, SortedSet<String>> below(List<Path> directories, LocalRepository repository)
            throws IOException, LicenseException {
        SortedMap<Library, SortedSet<String>> places = new TreeMap<>();
        for (Path directory : directories) {
            for (Path file : files(directory)) {
                if (file.toString().endsWith(".jar")) {
                    String place = directory.relativize(file).toString().replace('\\', '/');
                    for (Library library : librariesIn(file, repository)) {
                        places.computeIfAbsent(library, unused -> new TreeSet<>())
                                .add(place);
                    }
                }
            }
        }
        return places;
    }

    private static List<Library> librariesIn(Path jar, LocalRepository repository)
            throws IOException, LicenseException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            if (zip.stream().noneMatch(entry -> entry.getName().startsWith(OWN))) {
                return List.of(repository.originalOf(jar));
            }
            ZipEntry list = zip.getEntry(EMBEDDED);
            if (list != null) {
                return new String(zip.getInputStream(list).readAllBytes(), UTF_8)
                        .lines()
                        .map(repository::named)
                        .map(named -> named.isFromNpm()
                                ? new Library(named.group(), named.artifact(), named.version(), jar)
                                : named)
                        .toList();
            }
            if (zip.stream()
                    .map(ZipEntry::getName)
                    .anyMatch(name -> name.matches(".*\\.(class|jar)") && !name.startsWith(OWN))) {
                throw new LicenseException(
                        jar + " has foreign classes and no notices; if an earlier build left it, run mvn clean");
            }
            return List.of();
        }
    }

    static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }
}
