package dev.quoin.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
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
    void theIndexDoesNotHoldTheTimeOfTheBuild() {
        assertThat(home.resolve("index.xml"))
                .content()
                .contains("dev.quoin.api")
                .doesNotContain("increment=");
    }

    @Test
    void theApiHasItsSourcesAndJavadoc() throws IOException {
        assertHas("api", "sources", "dev/quoin/api/backend/Backend.java");
        assertHas("api", "javadoc", "dev/quoin/api/backend/Backend.html");
        assertHas("client", "javadoc", "dev/quoin/client/Client.html");
    }

    @Test
    void theBomHasThisVersion() throws IOException {
        assertThat(Path.of("bom/pom.xml")).content().contains("<version>" + VERSION + "</version>");
    }

    @Test
    void theNoticeNamesTheLibrariesAndTheirTextsAreThere() throws IOException {
        String notice = Files.readString(home.resolve("NOTICE"));
        assertThat(notice)
                .contains(
                        "\nio.netty:netty-handler:",
                        "\nsoftware.amazon.awssdk:s3:",
                        "\norg.apache.felix:org.apache.felix.framework:");
        assertThat(notice)
                .as("embedded")
                .contains("\nio.grpc:grpc-core:", "\norg.jetbrains.kotlin:", "\nio.opentelemetry:", "\nnpm:uplot:");
        assertThat(notice.lines().filter(line -> line.startsWith("  licenses/")))
                .isNotEmpty()
                .allMatch(line -> Files.isRegularFile(home.resolve(line.strip())));
        assertThat(home.resolve("LICENSE")).hasSameBinaryContentAs(Path.of("../LICENSE"));
        assertThat(Files.readString(home.resolve("sbom.cdx.json"))
                        .lines()
                        .filter(line -> line.contains("\"type\": \"library\"")))
                .hasSize((int) notice.lines()
                        .filter(line -> line.matches("[\\w.-]+:[\\w.-]+:[\\w.-]+"))
                        .count());
    }

    @Test
    void theNoticeOfTheKarafArchiveNamesEachOfItsLibraries() throws IOException {
        try (ZipFile kar = new ZipFile("target/quoin-" + VERSION + "-karaf.kar")) {
            String notice = new String(
                    kar.getInputStream(kar.getEntry("META-INF/NOTICE")).readAllBytes(), StandardCharsets.UTF_8);
            assertThat(kar.stream()
                            .map(entry -> entry.getName())
                            .filter(name -> name.endsWith(".jar") && !name.startsWith("repository/dev/quoin/"))
                            .map(name -> name.replaceFirst(".*/([^/]+)/([^/]+)/[^/]+", ":$1:$2\n")))
                    .isNotEmpty()
                    .allMatch(notice::contains);
            assertThat(kar.getEntry("META-INF/licenses/Apache-2.0.txt")).isNotNull();
        }
    }

    private static void assertHas(String artifact, String classifier, String entry) throws IOException {
        Path jar = home.resolve("sdk/" + artifact + "-" + VERSION + "-" + classifier + ".jar");
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            assertThat(zip.getEntry(entry)).as(entry).isNotNull();
        }
    }
}
