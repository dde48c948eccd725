package dev.quoin.licenses;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/** Writes {@code LICENSE}, {@code NOTICE} and {@code licenses/}. */
final class Notices {
    private static final String HEAD = """
            Quoin
            Copyright the Quoin authors. Licensed under the Apache License, Version 2.0: see LICENSE.

            Quoin includes the libraries below. Each is named by its Maven coordinates, followed by its licence and by the files with its
            licence texts and notices. Where a library offers several licences, the one named here was chosen. The libraries are
            unchanged, and their source code is at https://repo.maven.apache.org/maven2/ under the same coordinates. Those of the group
            npm are packages of https://www.npmjs.com/.
            """;

    private Notices() {}

    /** A text that several libraries have is written once. */
    static void write(Path directory, SortedMap<Library, Terms> libraries) throws IOException {
        Path licenses = Files.createDirectories(directory.resolve("licenses"));
        for (Path outdated : Inventory.files(licenses)) {
            Files.delete(outdated);
        }
        Map<String, String> pathByText = new HashMap<>();
        StringBuilder notice = new StringBuilder(HEAD);
        for (Map.Entry<Library, Terms> library : libraries.entrySet()) {
            SortedSet<String> paths = new TreeSet<>();
            library.getValue()
                    .texts()
                    .forEach((path, text) -> paths.add(pathByText.computeIfAbsent(text, unused -> path)));
            notice.append('\n').append(library.getKey().coordinates());
            notice.append("\n  ").append(library.getValue().license()).append('\n');
            paths.forEach(path -> notice.append("  licenses/").append(path).append('\n'));
        }
        for (Map.Entry<String, String> text : pathByText.entrySet()) {
            Path file = licenses.resolve(text.getValue()).normalize();
            if (!file.startsWith(licenses.normalize())) {
                throw new IOException("a jar has an entry outside its root: " + text.getValue());
            }
            Files.createDirectories(Objects.requireNonNull(file.getParent()));
            Files.writeString(file, text.getKey());
        }
        Files.writeString(directory.resolve("NOTICE"), notice);
        Files.writeString(
                directory.resolve("LICENSE"), Terms.resource("LICENSE").orElseThrow());
    }
}
