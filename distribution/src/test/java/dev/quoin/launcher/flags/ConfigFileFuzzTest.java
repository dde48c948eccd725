package dev.quoin.launcher.flags;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import dev.quoin.settings.flags.FlagTable;
import dev.quoin.settings.flags.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ConfigFileFuzzTest {
    private static final FlagTable TABLE = FlagTable.load();
    private static final String YAML = """
            %YAML 1.1
            ---
            defaults: &defaults {snapshot-count: 0x1_0, enable-v2: yes}
            <<: *defaults
            name: "m\\x31\\u00e9\\U0001F600"\t# a comment
            data-dir: !!str 'it''s'
            initial-cluster-state: new
            initial-cluster: >2-
              m1=http://127.0.0.1:2380
            listen-client-urls: http://127.0.0.1:1,https://[::1]:2
            cors: "*"
            grpc-keepalive-timeout: 1.5e9
            client-transport-security:
              client-cert-auth: true
              allowed-hostname: [a,
            \t~]
            cipher-suites:
              - TLS_AES_128_GCM_SHA256
            """;
    private static final String JSON = """
            {\t"name": "m1\\u00e9\\ud83d\\ude00", "snapshot-count": 16, "log-outputs": ["stderr"],
             "peer-transport-security": {"auto-tls": false}}""";

    @Seeded(regressions = 59933201333672L)
    void aDamagedFileIsReadOrRefused(long seed, @TempDir Path directory) throws Exception {
        Random random = new Random(seed);
        for (byte[] valid : List.of(YAML.getBytes(UTF_8), YAML.getBytes(UTF_16), JSON.getBytes(UTF_8))) {
            assertThat(read(directory, valid).text("name")).isEqualTo("m1é\ud83d\ude00");
            for (int round = 0; round < 40; round++) {
                Fuzz.accepts(Fuzz.mutate(random, valid), Refusal.class, input -> read(directory, input));
            }
        }
    }

    @Seeded
    void quotedTextIsReadAsItWasWritten(long seed, @TempDir Path directory) throws Exception {
        String name = "m" + new String(Fuzz.bytes(new Random(seed), 40), ISO_8859_1);
        StringBuilder quoted = new StringBuilder();
        name.chars()
                .forEach(c -> quoted.append(
                        c < ' ' || c > '~' || c == '"' || c == '\\' ? "\\x%02x".formatted(c) : Character.toString(c)));

        assertThat(read(directory, ("name: \"" + quoted + "\"").getBytes(UTF_8)).text("name"))
                .isEqualTo(name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\\x", "\\UFFFFFFFF\""})
    void anImpossibleEscapeIsRefused(String escape, @TempDir Path directory) {
        assertThatThrownBy(() -> read(directory, ("name: \"" + escape).getBytes(UTF_8)))
                .isInstanceOf(Refusal.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"[", "{a: ", "- ", "? "})
    void deepNestingIsRefused(String opening, @TempDir Path directory) {
        assertThatThrownBy(() -> read(directory, opening.repeat(20_000).getBytes(UTF_8)))
                .isInstanceOf(Refusal.class);
    }

    private static Settings read(Path directory, byte[] content) throws IOException, Refusal {
        Settings settings = new Settings(TABLE);
        new ConfigFile(Files.write(directory.resolve("etcd.yaml"), content), settings).read();
        return settings;
    }
}
