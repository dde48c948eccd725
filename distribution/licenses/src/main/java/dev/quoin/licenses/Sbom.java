package dev.quoin.licenses;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.UUID;

/** The software bill of materials, in CycloneDX 1.6. Its serial number follows from its content, so that a build can be reproduced. */
final class Sbom {

    private Sbom() {}

    /** @param places for each library, the jars that are it or embed it */
    static String of(String version, SortedMap<Library, Terms> libraries, Map<Library, SortedSet<String>> places)
            throws IOException {
        List<String> components = new ArrayList<>();
        for (Map.Entry<Library, Terms> entry : libraries.entrySet()) {
            Library library = entry.getKey();
            String occurrences = places.getOrDefault(library, Collections.emptySortedSet()).stream()
                    .map(place -> "{\"location\": " + quoted(place) + "}")
                    .collect(joining(", "));
            components.add("""
                {
                  "type": "library", "bom-ref": %1$s,
                  "group": %2$s, "name": %3$s, "version": %4$s,
                  "purl": %1$s,
                  "hashes": [%5$s],
                  "licenses": [{"license": {"id": "%6$s"}}],
                  "evidence": {"occurrences": [%7$s]}
                }\
            """.formatted(
                    quoted(library.purl()),
                    quoted(library.group()),
                    quoted(library.artifact()),
                    quoted(library.version()),
                    library.isFromNpm() ? "" : "{\"alg\": \"SHA-256\", \"content\": \"" + sha256(library) + "\"}",
                    entry.getValue().license(),
                    occurrences));
        }
        String all = String.join(",\n", components);
        String references = libraries.keySet().stream()
                .map(library -> "    " + quoted(library.purl()))
                .collect(joining(",\n"));
        return """
            {
              "bomFormat": "CycloneDX", "specVersion": "1.6", "serialNumber": "urn:uuid:%1$s", "version": 1,
              "metadata": {
                "component": {
                  "type": "application", "bom-ref": "quoin", "group": "dev.quoin", "name": "quoin", "version": "%2$s",
                  "purl": "pkg:maven/dev.quoin/distribution@%2$s?type=tar.gz", "licenses": [{"license": {"id": "Apache-2.0"}}]
                }
              },
              "components": [
            %3$s
              ],
              "dependencies": [{"ref": "quoin", "dependsOn": [
            %4$s
              ]}]
            }
            """.formatted(
                UUID.nameUUIDFromBytes((version + all).getBytes(StandardCharsets.UTF_8)), version, all, references);
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    private static String sha256(Library library) throws IOException {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(library.jar())));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
