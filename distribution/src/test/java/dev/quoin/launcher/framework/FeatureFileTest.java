package dev.quoin.launcher.framework;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.common.karaf.FeatureFile;
import dev.quoin.common.karaf.FeatureFile.BundleEntry;
import dev.quoin.launcher.flags.Refusal;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FeatureFileTest {
    private static final String XML = """
            <?xml version="1.0"?>
            <!-- <feature name="no"/> -->
            <features name="t" xmlns='urn:x'>
              <repository>mvn:a/b/1/xml</repository>
              <feature name="one" version="1">
                <feature dependency="true">karaf</feature>
                <configfile finalname="x">mvn:a/c/1</configfile>
                <feature version="2"> two </feature>
                <bundle start-level="20">mvn:g/late/1</bundle>
                <bundle start-level="10"><![CDATA[mvn:g/early/1]]></bundle>
                <conditional><bundle>mvn:g/no/1</bundle></conditional>
              </feature>
              <feature name="two"><bundle>mvn:g/a&amp;b/1</bundle><capability>x;y="&lt;&gt;"</capability></feature>
            </features>
            """;

    @TempDir
    Path directory;

    @Test
    void readsFeaturesBundlesAndStartLevelsAndSkipsTheRest() throws IOException, Refusal {
        Path file = Files.writeString(directory.resolve("f.xml"), XML);
        assertThat(new FeatureList(FeatureFile.read(file)).expand(List.of("one")))
                .containsExactly(
                        new BundleEntry("mvn:g/early/1", 10),
                        new BundleEntry("mvn:g/late/1", 20),
                        new BundleEntry("mvn:g/a&b/1", 80));
    }

    @ParameterizedTest
    @ValueSource(strings = {"<a>", "<a></b>", "<a", "<a b></a>", "</a>", "<!-- ", "<a><![CDATA[</a>", "<a x='1></a>"})
    void refusesWhatIsNotWellFormed(String xml) throws IOException {
        Path file = Files.writeString(directory.resolve("f.xml"), xml);
        assertThatThrownBy(() -> FeatureFile.read(file))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("f.xml");
    }

    @Test
    void namesTheFeaturesThereAreWhereOneIsMissing() {
        assertThatThrownBy(() -> new FeatureList(Map.of()).expand(List.of("x")))
                .hasMessageContaining("no feature \"x\"");
    }

    @Test
    void everyFeatureHasThePrefixAndADescriptionAndIsChosenWithoutThePrefixToo() throws IOException, Refusal {
        Path file = Path.of("../features/src/main/feature/feature.xml");
        Map<String, FeatureFile.Feature> known = FeatureFile.read(file);
        assertThat(known.keySet()).allMatch(name -> name.matches("quoin(-.+)?"));
        known.putAll(FeatureFile.read(file.resolveSibling("felix.xml")));
        FeatureList features = new FeatureList(known);
        List<String> names = features.names().stream()
                .filter(name -> !List.of("quoin", "scr").contains(name))
                .toList();
        assertThat(names).contains("api-v3");
        for (String name : names) {
            assertThat(features.expand(List.of(name))).isEqualTo(features.expand(List.of("quoin-" + name)));
            assertThat(Files.readString(file)).containsPattern("name=\"quoin-" + name + "\"[^>]+description=\"\\w");
        }
    }

    @Test
    void takesTheVariableBeforeTheFile() throws IOException, Refusal {
        Files.createDirectories(directory.resolve("etc"));
        Files.writeString(directory.resolve("etc/features.cfg"), "# a comment\na, b # note\nc#d\n");
        assertThat(FeatureList.chosen(directory, "")).containsExactly("a", "b", "c");
        assertThat(FeatureList.chosen(directory, "d e")).containsExactly("d", "e");
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            Files.writeString(directory.resolve("etc/features.cfg"), "\uFEFF# from Windows\r\na\r\n", charset);
            assertThat(FeatureList.chosen(directory, "")).containsExactly("a");
        }
    }

    @Test
    void findsJarsInMavensLayout() throws Refusal {
        assertThat(FeatureList.jar(Path.of("/h"), "mvn:org.a/b.c/1.0"))
                .isEqualTo(Path.of("/h/system/org/a/b.c/1.0/b.c-1.0.jar"));
        assertThat(FeatureList.jar(Path.of("/h"), "mvn:a/b/1/zip/x")).isEqualTo(Path.of("/h/system/a/b/1/b-1-x.zip"));
    }
}
