package dev.quoin.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.client.Keys;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SynchronizerTest {
    @TempDir
    Path directory;

    private Map<String, JsonConfiguration> applied = Map.of();

    private Synchronizer started(String denied) {
        applied = Map.of();
        Synchronizer synchronizer = new Synchronizer(
                Keys.of("/c/"),
                new PidRules(new String[] {denied}),
                StateFile.read(directory.resolve("state"), "/c/"),
                new Report("/c/"),
                all -> applied = all);
        synchronizer.restore();
        return synchronizer;
    }

    private static KeyValue entry(String pid, String json) {
        return KeyValue.newBuilder()
                .setKey(Keys.of("/c/" + pid))
                .setValue(Keys.of(json))
                .build();
    }

    @Test
    void aPolledPidReplacesOnlyItsOwnConfigurations() {
        Synchronizer synchronizer = started("");
        synchronizer.update(List.of(entry("guard~old", "{}"), entry("guard.other", "{}")));
        assertThat(synchronizer.stalledAt()).isEmpty();

        synchronizer.stalled();
        synchronizer.updateOne(
                "guard", List.of(entry("guard", "{}")), synchronizer.stalledAt().orElseThrow());
        assertThat(applied).containsOnlyKeys("guard", "guard.other");
        started("");
        assertThat(applied).containsOnlyKeys("guard", "guard.other");
    }

    @Test
    void aPollThatAListingHasOvertakenIsDropped() {
        Synchronizer synchronizer = started("");
        long before = synchronizer.stalledAt().orElseThrow();
        synchronizer.update(List.of(entry("guard", "{}")));
        synchronizer.updateOne("guard", List.of(), before);
        assertThat(applied).containsOnlyKeys("guard");
    }

    @Test
    void readsTypesCommentsAndAByteOrderMark() throws Exception {
        JsonConfiguration read = JsonConfiguration.parse(JsonConfiguration.decode(
                "\uFEFF{ // why\r\n\"port:Integer\": 80, \"url\": \"http://a/*\", \"l\": [1, 2], \":configurator:policy\": \"force\"}"
                        .getBytes(StandardCharsets.UTF_16LE)));
        assertThat(read.properties())
                .hasSize(3)
                .containsEntry("port", 80)
                .containsEntry("url", "http://a/*")
                .containsEntry("l", new Long[] {1L, 2L});
        assertThat(read.force()).isTrue();
    }

    @Test
    void tellsCommentsFromStringsOfAnyLength() throws Exception {
        String json = """
                {"dir": "C:\\\\", "url": "http://a", /* "%s */
                 "quotes": "%s//$1", "ratio:Float": 0.1} // the end""".formatted("x\n".repeat(20_000), "a\\\"".repeat(50_000));
        assertThat(JsonConfiguration.parse(json).properties())
                .isEqualTo(Map.of(
                        "dir", "C:\\", "url", "http://a", "quotes", "a\"".repeat(50_000) + "//$1", "ratio", 0.1f));
        assertThatThrownBy(() -> JsonConfiguration.parse("{/*\n*/\n?}")).hasMessageContaining("line 3");
    }

    @Test
    void keepsTheLastConfigurationsWhileThePrefixIsTooLarge() {
        String large = "{}" + " ".repeat(125_000);
        List<KeyValue> entries =
                IntStream.range(0, 9).mapToObj(i -> entry("p" + i, large)).toList();
        Synchronizer synchronizer = started("");
        synchronizer.update(entries.subList(0, 1));
        synchronizer.update(entries);
        assertThat(applied).containsOnlyKeys("p0");
        synchronizer.update(entries.subList(1, 9));
        assertThat(applied).hasSize(8).doesNotContainKey("p0");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "secret",
                "[\"secret\"]",
                "{\"a\": secret}",
                "{\"a:Integer\": \"secret\"}",
                "{\"a:Thing\": \"secret\"}",
                "{\"a\": null}",
                "{\"a\": 1}, \"b\": \"secret\"}",
                "{\"a\": 1}{\"b\": \"secret\"}",
                "{\"a:Integer\": 99999999999}",
                "{\"a:short\": 1.5}",
                "{\"a\": 99999999999999999999999}",
                "{\"a\": \"secret\", \"A\": 1}",
                "{\"\": \"secret\"}",
                "{\"Felix.fileinstall.filename\": \"secret\"}"
            })
    void refusesWithoutShowingValues(String json) {
        assertThatThrownBy(() -> JsonConfiguration.parse(json))
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageNotContaining("secret")
                .hasNoCause();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'a': 9223372036854775808",
                "'a': [1, 9223372036854775808]",
                "'a': [0.5, 1e400]",
                "'a': [0.5, 18446744073709551616]",
                "'a:Integer': 4294967297",
                "'a:Integer': 1.5",
                "'a:Boolean': 'yes'",
                "'a:Integer': [1, 2]",
                "'a:String': [1, 2]",
                "'a:Character': 'abc'",
                "'a:Character': 66000",
                "'a:Float': '1e999'",
                "'a:String': 18446744073709551617",
                "'a:Integer[]': [1, 4294967297]",
                "'a:Integer[]': 4294967297",
                "'a:Integer[]': ['1', '4294967297']",
                "'a:int[]': ['1', 'x']",
                "'a:int[]': [1, 'x']",
                "'a:int[]': [1, 1.5]",
                "'a:byte[]': [128]",
                "'a:long[]': [1.0, 9007199254740993]",
                "'a:float[]': [1e39]",
                "'a:Float[]': [1e-50]",
                "'a:Collection<Short>': [32768]",
                "'a:Collection<Short>': ['32768']",
                "'a:Collection': [9223372036854775808]"
            })
    void refusesAValueThatItsTypeWouldChange(String property) {
        assertThatThrownBy(() -> JsonConfiguration.parse("{" + property.replace('\'', '"') + "}"))
                .hasMessageContainingAll("the property \"a", "does not fit");
    }

    @Test
    void takesNumbersThatFit() throws Exception {
        String json = "{'a:byte[]': [-128, 127], 'b:Float[]': [0.1, 0], 'c:Integer': 2.0, 'd:Collection<Long>': ['7'],"
                + " 'e': [9223372036854775807], 'f': [1, 'mixed'], 'g:String': 0.1, 'h:int[]': []}";
        assertThat(JsonConfiguration.parse(json.replace('\'', '"')).properties())
                .containsEntry("a", new byte[] {-128, 127})
                .containsEntry("b", new Float[] {0.1f, 0f})
                .containsEntry("c", 2)
                .containsEntry("d", List.of(7L))
                .containsEntry("e", new Long[] {Long.MAX_VALUE})
                .hasSize(8);
    }

    @Test
    void refusesWhatIsTooDeepOrTooLarge() {
        assertThatThrownBy(() -> JsonConfiguration.parse("{\"a\":" + "[".repeat(100_000)))
                .hasMessageContaining("nested");
        assertThatThrownBy(() -> JsonConfiguration.parse("{}" + " ".repeat(1 << 20)))
                .hasMessageContaining("more than");
    }

    @Test
    void keepsTheLastGoodConfigurationOverARestart() throws IOException {
        started("").update(List.of(entry("a", "{\"v\": \"é\"}"), entry("f~1", "{}")));
        assertThat(Files.getPosixFilePermissions(directory.resolve("state")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));

        Synchronizer restarted = started("");
        assertThat(applied).containsOnlyKeys("a", "f~1");
        restarted.update(List.of(entry("a", "{broken")));
        assertThat(applied).containsOnlyKeys("a");
        assertThat(applied.get("a").properties()).containsEntry("v", "é");

        restarted.update(List.of());
        started("");
        assertThat(applied).isEmpty();
    }

    @Test
    void refusesDeniedAndMalformedPidsAlsoFromTheFile() {
        started("dev.quoin.*, f")
                .update(
                        List.of("dev.quoin.member", "DEV.quoin.client~x", "f~1", "f2", "../x", "a~b~c", "", "g")
                                .stream()
                                .map(pid -> entry(pid, "{}"))
                                .toList());
        assertThat(applied).containsOnlyKeys("f2", "g");
        started("g");
        assertThat(applied).containsOnlyKeys("f2");
    }

    @Test
    void takesNestedClassesAndTargetedPidsUnlessTheirPidIsDenied() {
        List<String> taken = List.of(
                "a.Outer$Inner",
                "a.Größe",
                "p|a.b",
                "p|a.b|1.2.3.RC-1",
                "p|b|1|mvn:g/a/1",
                "p|b~x",
                "p~host:80",
                "g~2");
        List<String> refused = List.of("f|b", "f|b|1~x", "g|b~1", "dev.quoin.log|b", "p|", "p||1", "p|b|1|a b", "p/q");
        started("dev.quoin.*, f, g~1")
                .update(Stream.concat(taken.stream(), refused.stream())
                        .map(pid -> entry(pid, "{}"))
                        .toList());
        assertThat(applied).containsOnlyKeys(taken);
    }
}
