package dev.quoin.licenses;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The terms on which a library is shipped.
 *
 * @param license an SPDX identifier
 * @param texts the licence and notice files, by the path below {@code licenses/} that is proposed for each
 */
record Terms(String license, SortedMap<String, String> texts) {
    private static final Pattern TEXT =
            Pattern.compile("(?i)(.*/)?([\\w.-]*-)?(LICEN[CS]E|NOTICE|COPYING|AL2\\.0)(\\.(txt|md))?");
    private static final Pattern LICENSE_TEXT = Pattern.compile("(?i).*(LICEN[CS]E|COPYING)(\\.(txt|md))?");

    /** A clause of an OSGi header: its name, which may be quoted, and then its attributes. */
    private static final Pattern CLAUSE = Pattern.compile("\\s*(?:\"([^\"]*)\"|([^\",;]+))(?:\"[^\"]*\"|[^\",])*,?");

    /** Refuses a library whose licence is not in {@code accepted.txt}, or whose licence text is missing. */
    static Terms of(Library library, LocalRepository repository) throws IOException, LicenseException {
        if (library.isFromNpm()) {
            return ofCopy(library);
        }
        SortedMap<String, String> texts = new TreeMap<>();
        List<String> declared;
        try (JarFile jar = new JarFile(library.jar().toFile(), false)) {
            // The header comes first because Karaf's plugin downloads a bundle without its pom.
            declared = header(jar.getManifest()).map(Terms::clauses).orElse(List.of());
            for (JarEntry entry : jar.stream()
                    .filter(file -> TEXT.matcher(file.getName()).matches())
                    .toList()) {
                String path = library.group() + "/" + library.artifact() + "/"
                        + entry.getName().replaceFirst("^META-INF/(resources/.*/)?", "");
                texts.put(path, new String(jar.getInputStream(entry).readAllBytes(), UTF_8));
            }
        }
        String license = choose(library, declared.isEmpty() ? repository.licenses(library) : declared);
        for (String name : List.of("LICENSE.txt", "NOTICE.txt")) {
            String path = library.group() + "/" + name;
            resource("libraries/" + path).ifPresent(text -> texts.put(path, text));
        }
        Optional<String> common = resource(license.equals("Apache-2.0") ? "LICENSE" : "texts/" + license + ".txt");
        if (common.isEmpty() && texts.keySet().stream().noneMatch(LICENSE_TEXT.asMatchPredicate())) {
            throw new LicenseException(library.coordinates() + " has no text of its licence " + license);
        }
        common.ifPresent(text -> texts.put(license + ".txt", text));
        return new Terms(license, texts);
    }

    /** Our jar has the package's licence text, and beside it the licence's identifier. */
    private static Terms ofCopy(Library library) throws IOException, LicenseException {
        String folder = library.group() + "/" + library.artifact() + "/";
        try (JarFile jar = new JarFile(library.jar().toFile(), false)) {
            String license = choose(library, List.of(read(jar, "META-INF/licenses/" + folder + "SPDX")));
            String text = read(jar, "META-INF/licenses/" + folder + "LICENSE");
            return new Terms(license, new TreeMap<>(Map.of(folder + "LICENSE", text)));
        }
    }

    private static String read(JarFile jar, String name) throws IOException, LicenseException {
        JarEntry entry = jar.getJarEntry(name);
        if (entry == null) {
            throw new LicenseException(jar.getName() + " lacks " + name);
        }
        return new String(jar.getInputStream(entry).readAllBytes(), UTF_8);
    }

    private static Optional<String> header(@Nullable Manifest manifest) {
        return Optional.ofNullable(manifest)
                .map(found -> found.getMainAttributes().getValue("Bundle-License"));
    }

    private static List<String> clauses(String header) {
        return CLAUSE.matcher(header)
                .results()
                .map(clause -> clause.group(1) == null ? clause.group(2) : clause.group(1))
                .toList();
    }

    private static String choose(Library library, List<String> declared) throws IOException, LicenseException {
        List<String> names = declared.stream().map(Terms::normalized).toList();
        return resource("accepted.txt")
                .orElseThrow()
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split(" ", 2))
                .filter(line -> line.length == 2 && names.contains(normalized(line[1])))
                .map(line -> line[0])
                .findFirst()
                .orElseThrow(() -> new LicenseException(
                        library.coordinates() + " declares the licences " + declared + ", of which none is accepted"));
    }

    private static String normalized(String name) {
        return name.strip().toLowerCase(Locale.ROOT).replaceAll("^https?://|\\.(txt|html)$", "");
    }

    static Optional<String> resource(String name) throws IOException {
        try (InputStream in = Terms.class.getResourceAsStream(name)) {
            return in == null ? Optional.empty() : Optional.of(new String(in.readAllBytes(), UTF_8));
        }
    }
}
