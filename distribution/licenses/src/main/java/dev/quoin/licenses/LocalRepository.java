package dev.quoin.licenses;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;

/** Maven's local repository, through which every library of the build has come. */
final class LocalRepository {
    private final Path root;
    private final Map<Long, List<Path>> jarsBySize = new HashMap<>();

    LocalRepository(Path root) throws IOException {
        this.root = root.toRealPath();
    }

    /** Whether a file is in this repository, and not one of Quoin's own. */
    boolean hasLibrary(Path jar) throws IOException {
        return Files.isRegularFile(jar)
                && jar.toRealPath().startsWith(root)
                && !jar.toRealPath().startsWith(root.resolve("dev/quoin"));
    }

    /** The library at this place in the repository. */
    Library at(Path jar) throws IOException {
        Path path = root.relativize(jar.toRealPath());
        int count = path.getNameCount();
        String group = path.subpath(0, count - 3)
                .toString()
                .replace(path.getFileSystem().getSeparator(), ".");
        return new Library(
                group,
                path.getName(count - 3).toString(),
                path.getName(count - 2).toString(),
                jar);
    }

    /** The library with these {@linkplain Library#coordinates coordinates}. */
    Library named(String coordinates) {
        String[] parts = coordinates.split(":", -1);
        return new Library(parts[0], parts[1], parts[2], file(parts[0], parts[1], parts[2], "jar"));
    }

    /** The library that a jar is a copy of. The copy's name begins with the artifact id. */
    Library originalOf(Path copy) throws IOException, LicenseException {
        if (jarsBySize.isEmpty()) {
            try (Stream<Path> jars = Files.find(
                    root,
                    Integer.MAX_VALUE,
                    (file, attributes) -> file.toString().endsWith(".jar"))) {
                for (Path jar : jars.sorted().toList()) {
                    jarsBySize
                            .computeIfAbsent(jar.toFile().length(), size -> new ArrayList<>())
                            .add(jar);
                }
            }
        }
        for (Path jar : jarsBySize.getOrDefault(Files.size(copy), List.of())) {
            if (Files.mismatch(jar, copy) < 0
                    && String.valueOf(copy.getFileName()).startsWith(at(jar).artifact())) {
                return at(jar);
            }
        }
        throw new LicenseException(copy + " is no copy of a jar in " + root + ", so its licence is unknown");
    }

    /** The names and URLs of the licences in a library's pom, or else in the nearest parent that has some. */
    List<String> licenses(Library library) throws IOException {
        return licenses(file(library.group(), library.artifact(), library.version(), "pom"));
    }

    private List<String> licenses(Path pom) throws IOException {
        if (!Files.exists(pom)) {
            return List.of();
        }
        Element project = parse(pom);
        List<String> declared = children(project, "licenses")
                .flatMap(licenses -> children(licenses, "license"))
                .flatMap(license -> Stream.of(text(license, "name"), text(license, "url")))
                .filter(text -> !text.isEmpty())
                .toList();
        List<Element> parent = children(project, "parent").toList();
        if (!declared.isEmpty() || parent.isEmpty()) {
            return declared;
        }
        Element named = parent.get(0);
        return licenses(file(text(named, "groupId"), text(named, "artifactId"), text(named, "version"), "pom"));
    }

    private Path file(String group, String artifact, String version, String extension) {
        return root.resolve(String.join(
                "/", group.replace('.', '/'), artifact, version, artifact + "-" + version + "." + extension));
    }

    private static Element parse(Path pom) throws IOException {
        try {
            DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultInstance();
            factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
            return factory.newDocumentBuilder().parse(pom.toFile()).getDocumentElement();
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException("cannot read " + pom, e);
        }
    }

    private static Stream<Element> children(Element parent, String name) {
        List<Element> children = new ArrayList<>();
        for (Node node = parent.getFirstChild(); node != null; node = node.getNextSibling()) {
            if (node instanceof Element element && element.getTagName().equals(name)) {
                children.add(element);
            }
        }
        return children.stream();
    }

    private static String text(Element parent, String name) {
        return children(parent, name)
                .map(child -> child.getTextContent().strip())
                .findFirst()
                .orElse("");
    }
}
