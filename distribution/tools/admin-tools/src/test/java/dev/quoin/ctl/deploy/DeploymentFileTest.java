package dev.quoin.ctl.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Sample;
import dev.quoin.deploy.format.Setting;
import dev.quoin.deploy.format.TrialSettings;
import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import dev.quoin.itests.support.TestJar;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DeploymentFileTest {
    private static final String TEXT = """
            # The cluster's plugins
            bundles:
              - a filter.jar
            configurations:
              com.example.filter:
                version: 1.10
                prefixes: [/ä/, /b/]
                password: {env: PASSWORD}
            required-filters: [com.example.filter]
            engine: mvstore
            """;

    @TempDir
    Path directory;

    @BeforeEach
    void writeJar() throws IOException {
        TestJar.bundle("com.example.filter;singleton:=true").write(directory.resolve("a filter.jar"));
    }

    private Content parse(byte[] bytes) throws DeployException {
        return DeploymentFile.parse(bytes, directory.resolve("cluster.yaml")).content();
    }

    private void refuses(String text, String message) {
        assertThatThrownBy(() -> parse(text.getBytes(UTF_8)))
                .isInstanceOf(DeployException.class)
                .hasMessageContaining(message);
    }

    @Test
    void readsTheFileAsPeopleSaveIt() throws DeployException {
        Content content = parse(TEXT.getBytes(UTF_8));
        assertThat(content.bundleNames()).containsExactly("com.example.filter").isEqualTo(content.requiredFilters());
        assertThat(content.engine()).isEqualTo("mvstore");
        assertThat(content.configurations().get("com.example.filter"))
                .isEqualTo(Map.of(
                        "version", new Setting(Setting.Kind.TEXT, List.of("1.10")),
                        "prefixes", new Setting(Setting.Kind.LIST, List.of("/ä/", "/b/")),
                        "password", new Setting(Setting.Kind.ENV, List.of("PASSWORD"))));
        for (String variant : List.of(
                "\uFEFF" + TEXT,
                TEXT.replace("\n", "\r\n"),
                TEXT.strip(),
                TEXT.replace("  ", "\t"),
                TEXT.replace("  ", "\u00a0\u00a0"),
                TEXT.replace("\n", "\u00a0\n"),
                TEXT.replace("a filter", ".\\a filter"))) {
            assertThat(parse(variant.getBytes(UTF_8))).as(variant).isEqualTo(content);
        }
        assertThat(parse(TEXT.getBytes(StandardCharsets.UTF_16))).isEqualTo(content);
        assertThatThrownBy(() -> parse(TEXT.getBytes(StandardCharsets.ISO_8859_1)))
                .hasMessageContaining("line 7: the text is neither UTF-8");
    }

    @Test
    void requiredFiltersMayBeWrittenAsForTheFlag() throws DeployException {
        for (String list : List.of("a,b", "b, a,", "a\n  b", "|\n  a\n  b\n", "['a,\u00a0b']", "[a, b]")) {
            assertThat(parse(("required-filters: " + list).getBytes(UTF_8)).requiredFilters())
                    .as(list)
                    .containsExactly("a", "b");
        }
        refuses("required-filters: |\n  a # b", "not the symbolic name");
        refuses("required-filters: ['']", "not the symbolic name");
    }

    @Test
    void saysWhatIsWrong() throws IOException {
        refuses("# nothing\n", "to remove everything, write 'bundles: []'");
        refuses("\nengin: memory", "line 2: unknown field \"engin\"");
        refuses("engine: a\nengine: b", "appears twice");
        refuses("bundles: [", "invalid YAML");
        refuses("bundles: [none.jar]", "none.jar does not exist");
        refuses("bundles: [{jar: a filter.jar, sha256: abc}]", "has changed");
        refuses("bundles: [a filter.jar, a filter.jar]", "two of the jars");
        refuses("configurations: {dev.quoin.member: {name: x}}", "flags");
        refuses("configurations: {a: {b: {file: x, env: y}}}", "either 'file' or 'env'");
        refuses("configurations: {a: {b: " + "x".repeat(100_000) + "}}", "96 KiB");
        try (RandomAccessFile large =
                new RandomAccessFile(directory.resolve("large.jar").toFile(), "rw")) {
            large.setLength(Artifact.BYTES_MAX + 1);
        }
        refuses("bundles: [large.jar]", "the limit for a jar is 512 MiB");
    }

    @Seeded(count = 200)
    void aDamagedFileIsReadOrRefused(long seed) {
        Fuzz.accepts(Fuzz.mutate(new Random(seed), TEXT.getBytes(UTF_8)), DeployException.class, this::parse);
    }

    @Test
    void readsTheTrialAndItsSamples() throws DeployException {
        String text =
                "{trial: 1m, step-timeout: 5s, samples: [{put: /a, value: 1.10, expect: pass}, {del: '', prefix: true, user: bob, expect: refuse}]}";
        assertThat(DeploymentFile.parse(text.getBytes(UTF_8), directory).trial())
                .isEqualTo(new TrialSettings(
                        60_000,
                        5_000,
                        List.of(
                                new Sample(Sample.Method.PUT, "/a", "1.10", false, "", false),
                                new Sample(Sample.Method.DEL, "", "", true, "bob", true))));
        refuses("trial: 10", "line 1: trial must be a duration");
        refuses("trial: -1s", "from 0s to 1h");
        refuses("step-timeout: 0s", "from 1s to 1h");
        refuses("samples: {put: a}", "expect: pass");
        refuses("samples: {put: a, get: a, expect: pass}", "exactly one of");
        refuses("samples: {get: a, value: b, expect: pass}", "only 'put' takes a value");
        refuses("samples: [" + "{get: a, expect: pass},".repeat(101) + "]", "100 samples");
    }
}
