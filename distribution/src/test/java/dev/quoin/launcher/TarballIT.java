package dev.quoin.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a user finds in the unpacked tarball, beside the programs. */
final class TarballIT {
    private static final String VERSION = System.getProperty("quoin.version");
    private static final Pattern RELATIVE_LINK = Pattern.compile("\\]\\((?!\\w+:|#)([^)#\\s]+)[^)]*\\)");

    @TempDir
    static Path home;

    @BeforeAll
    static void unpack() throws IOException, InterruptedException {
        String tarball = "target/quoin-" + VERSION + ".tar.gz";
        Process tar = new ProcessBuilder("tar", "xzf", tarball, "--strip-components=1", "-C", home.toString()).start();
        assertThat(tar.waitFor()).isZero();
    }

    @Test
    void everyRelativeLinkLeadsToAFileInTheTarball() throws IOException {
        List<Path> targets = new ArrayList<>();
        try (Stream<Path> files = Files.walk(home)) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                RELATIVE_LINK
                        .matcher(Files.readString(page))
                        .results()
                        .forEach(link ->
                                targets.add(page.resolveSibling(link.group(1)).normalize()));
            }
        }
        assertThat(targets).contains(home.resolve("docs/testing.md"), home.resolve("examples/pax-exam/README.md"));
        assertThat(targets)
                .filteredOn(target -> !target.startsWith(home) || !Files.exists(target))
                .isEmpty();
    }

    @Test
    void theApiHasItsSourcesAndJavadoc() throws IOException {
        assertHas("api", "sources", "dev/quoin/api/backend/Backend.java");
        assertHas("api", "javadoc", "dev/quoin/api/backend/Backend.html");
        assertHas("client", "javadoc", "dev/quoin/client/Client.html");
    }

    @Test
    void theBomHasThisVersionAndNamesEveryBundle() throws IOException {
        String bom = Files.readString(Path.of("bom/pom.xml"));
        assertThat(bom).contains("<version>" + VERSION + "</version>");
        try (Stream<Path> artifacts = Files.list(home.resolve("system/dev/quoin"))) {
            assertThat(artifacts.map(artifact -> "<artifactId>" + artifact.getFileName() + "<"))
                    .filteredOn(element -> !bom.contains(element))
                    .as("missing in distribution/bom/pom.xml")
                    .isEmpty();
        }
    }

    private static void assertHas(String artifact, String classifier, String entry) throws IOException {
        Path jar = home.resolve("sdk/" + artifact + "-" + VERSION + "-" + classifier + ".jar");
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            assertThat(zip.getEntry(entry)).as(entry).isNotNull();
        }
    }
}
