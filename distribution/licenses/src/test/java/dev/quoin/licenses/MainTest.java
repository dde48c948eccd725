package dev.quoin.licenses;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.cyclonedx.Version;
import org.cyclonedx.model.Component;
import org.cyclonedx.parsers.JsonParser;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MainTest {
    private static final String APACHE = "<licenses><license><name>Apache 2.0</name></license></licenses>";
    private static final String MIT = "<licenses><license><name>MIT</name></license></licenses>";

    @TempDir
    Path directory;

    private Path home;
    private Path kar;

    @BeforeEach
    void createDirectories() throws IOException {
        Files.createDirectories(directory.resolve("repository"));
        home = Files.createDirectories(directory.resolve("home/system")).getParent();
        kar = Files.createDirectories(directory.resolve("kar"));
    }

    @Test
    void namesCopiedAndEmbeddedLibrariesWithTheirTexts() throws Exception {
        library("parent", APACHE, Map.of("unused", ""));
        String child =
                "<parent><groupId>org.example</groupId><artifactId>parent</artifactId><version>1</version></parent>";
        ship(library("copied", child, Map.of("META-INF/NOTICE.txt", "by the copied ones", "a/License.class", "code")));
        Path embedded =
                library("inside", MIT, Map.of("LICENSE", "Copyright inside", "dist/chart.js", "script".repeat(20)));
        Path imported = library("imported", MIT, Map.of("b/B.class", "other code"));
        Path classes = Files.createDirectories(directory.resolve("classes"));
        Files.writeString(classes.resolve("renamed.js"), "script".repeat(20));

        Main.bundle(repository(), classes, List.of(embedded, imported, classes));
        assertThat(classes.resolve("META-INF/licenses/org.example/inside/LICENSE"))
                .hasContent("Copyright inside");
        zip(
                home.resolve("system/ours.jar"),
                Map.of(
                        "dev/quoin/A.class",
                        "",
                        Inventory.EMBEDDED,
                        Files.readString(classes.resolve(Inventory.EMBEDDED))));
        build();

        assertThat(home.resolve("NOTICE")).content().endsWith("""

                org.example:copied:1
                  Apache-2.0
                  licenses/Apache-2.0.txt
                  licenses/org.example/copied/NOTICE.txt

                org.example:inside:1
                  MIT
                  licenses/org.example/inside/LICENSE
                """);
        assertThat(home.resolve("licenses/Apache-2.0.txt")).content().contains("Version 2.0, January 2004");
        assertThat(kar.resolve("META-INF/NOTICE")).content().contains("inside").doesNotContain("copied");
        byte[] sbom = Files.readAllBytes(home.resolve("sbom.cdx.json"));
        assertThat(new JsonParser().validate(sbom, Version.VERSION_16)).isEmpty();
        assertThat(new JsonParser().parse(sbom).getComponents())
                .map(Component::getPurl)
                .containsExactly("pkg:maven/org.example/copied@1?type=jar", "pkg:maven/org.example/inside@1?type=jar");
    }

    @Test
    void namesAPackageThatIsCopiedFromNpm() throws Exception {
        zip(
                home.resolve("system/ours.jar"),
                Map.of(
                        "dev/quoin/A.class",
                        "",
                        Inventory.EMBEDDED,
                        "npm:chart:2.1\n",
                        "META-INF/licenses/npm/chart/SPDX",
                        "MIT\n",
                        "META-INF/licenses/npm/chart/LICENSE",
                        "Copyright chart"));
        build();
        assertThat(home.resolve("NOTICE")).content().endsWith("npm:chart:2.1\n  MIT\n  licenses/npm/chart/LICENSE\n");
        assertThat(home.resolve("licenses/npm/chart/LICENSE")).hasContent("Copyright chart");
        byte[] sbom = Files.readAllBytes(home.resolve("sbom.cdx.json"));
        assertThat(new JsonParser().validate(sbom, Version.VERSION_16)).isEmpty();
        assertThat(new JsonParser().parse(sbom).getComponents())
                .map(Component::getPurl)
                .containsExactly("pkg:npm/chart@2.1");
    }

    @Test
    void namesALibraryThatIsEmbeddedAsAWholeJar() throws Exception {
        Path nested = library("nested", APACHE, Map.of("a/A.class", "code"));
        Path classes = Files.createDirectories(directory.resolve("classes"));
        Files.copy(nested, classes.resolve("nested.jar"));
        Main.bundle(repository(), classes, List.of(nested));
        assertThat(classes.resolve(Inventory.EMBEDDED)).hasContent("org.example:nested:1");
    }

    @Test
    void choosesTheAcceptedOneOfTheLicencesInAHeader() throws Exception {
        String manifest = "Bundle-License: LGPL-2.1;description=\"a, MIT\", \"Apache-2.0\";link=x\n";
        ship(library("dual", "", Map.of("META-INF/MANIFEST.MF", manifest)));
        build();
        assertThat(home.resolve("NOTICE")).content().contains("org.example:dual:1\n  Apache-2.0\n");
    }

    @Test
    void refusesALicenceThatIsNotOnTheList() throws Exception {
        ship(library(
                "viral", "<licenses><license><name>GPL-3.0</name></license></licenses>", Map.of("LICENSE", "text")));
        assertThatThrownBy(this::build).hasMessageContainingAll("org.example:viral:1", "GPL-3.0", "none is accepted");
    }

    @Test
    void refusesALibraryWithoutALicence() throws Exception {
        ship(library("silent", "", Map.of("a/A.class", "code")));
        assertThatThrownBy(this::build).hasMessageContainingAll("org.example:silent:1", "none is accepted");
    }

    @Test
    void refusesALicenceWhoseCopyrightLineIsMissing() throws Exception {
        ship(library("bare", MIT, Map.of("NOTICE", "no licence")));
        assertThatThrownBy(this::build).hasMessageContaining("org.example:bare:1 has no text of its licence MIT");
    }

    @Test
    void refusesAJarOfUnknownOrigin() throws Exception {
        zip(home.resolve("stray.jar"), Map.of("a/A.class", "code"));
        assertThatThrownBy(this::build).hasMessageContaining("stray.jar is no copy");
    }

    @Test
    void refusesForeignClassesInOneOfOurJarsWithoutNotices() throws Exception {
        zip(home.resolve("ours.jar"), Map.of("dev/quoin/A.class", "", "a/A.class", "code"));
        assertThatThrownBy(this::build).hasMessageContaining("ours.jar has foreign classes");
    }

    private void build() throws IOException, LicenseException {
        Main.distribution(repository(), home, kar, "1.0.0");
    }

    private LocalRepository repository() throws IOException {
        return new LocalRepository(directory.resolve("repository"));
    }

    private void ship(Path jar) throws IOException {
        Files.copy(jar, home.resolve(jar.getFileName().toString().replace("-1", "")));
    }

    private Path library(String artifact, String pom, Map<String, String> entries) throws IOException {
        Path folder = Files.createDirectories(directory.resolve("repository/org/example/" + artifact + "/1"));
        Files.writeString(folder.resolve(artifact + "-1.pom"), "<project>" + pom + "</project>");
        return zip(folder.resolve(artifact + "-1.jar"), entries);
    }

    private static Path zip(Path file, Map<String, String> entries) throws IOException {
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(file))) {
            for (Map.Entry<String, String> entry : entries.entrySet()) {
                out.putNextEntry(new ZipEntry(entry.getKey()));
                out.write(entry.getValue().getBytes(UTF_8));
            }
        }
        return file;
    }
}
