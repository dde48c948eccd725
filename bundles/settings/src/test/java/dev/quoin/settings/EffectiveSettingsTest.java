package dev.quoin.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EffectiveSettingsTest implements EffectiveSettings.Store {
    private static final String PID = Schema.MEMBER;

    private final Map<String, Map<String, Object>> stored = new HashMap<>();
    private final EffectiveSettings settings = new EffectiveSettings(this);
    private int writes;

    @TempDir
    Path directory;

    @Test
    void theLastGoodConfigurationStaysUntilTheErrorIsMendedAlsoOverARestart() {
        settings.updated(PID, Map.of("max-wals", "7"));
        Map<String, Object> bad = Map.of("max-wals", "8", "max-snapshot", "1");
        settings.updated(PID, bad);
        EffectiveSettings restarted = new EffectiveSettings(this);
        restarted.updated(PID, bad);

        assertThat(stored.get(PID)).isEqualTo(Map.of("max-wals", 7L));
        assertThat(restarted.problems())
                .isEqualTo(settings.problems())
                .containsExactly("dev.quoin.member: max-snapshot: unknown key; did you mean max-snapshots?"
                        + " (the previous configuration stays in force)");

        restarted.updated(PID, Map.of("max-wals", "8", "max-snapshots", "1"));
        assertThat(stored.get(PID)).isEqualTo(Map.of("max-wals", 8L, "max-snapshots", 1L));
        assertThat(restarted.problems()).isEmpty();
    }

    @Test
    void theListenersOfAnEncryptedMemberAreToldToProtectTheKeysThatTheyMake() {
        Map<String, Object> endpoint = Map.of("auto-tls", "true", "listen-client-urls", "https://127.0.0.1:2379");
        settings.updated(Schema.ENDPOINT, endpoint);
        assertThat(stored.get(Schema.ENDPOINT)).doesNotContainKey(EffectiveSettings.ENCRYPTED);

        stored.put(Schema.ENCRYPTION, Map.of("encryption-key-file", "keys"));
        settings.updated(Schema.ENDPOINT, endpoint);
        assertThat(stored.get(Schema.ENDPOINT)).containsEntry(EffectiveSettings.ENCRYPTED, true);
    }

    @Test
    void aFirstConfigurationIsAppliedDespiteErrorsAndSoAreChangesThatAddNone() {
        settings.updated(PID, Map.of("max-wals", "7", "colour", "blue"));
        assertThat(stored.get(PID)).containsEntry("max-wals", 7L).doesNotContainKey("colour");
        assertThat(settings.problems())
                .containsExactly("dev.quoin.member: colour: unknown key (the other keys are applied)");

        settings.updated(PID, Map.of("max-wals", "8", "colour", "blue"));
        assertThat(stored.get(PID)).containsEntry("max-wals", 8L);

        settings.updated(PID, Map.of("max-wals", "many", "colour", "blue"));
        assertThat(stored.get(PID)).containsEntry("max-wals", 8L);
        assertThat(settings.problems()).hasSize(2);

        settings.updated(PID, Map.of("max-wals", "9"));
        settings.updated(PID, Map.of("max-wals", "10", "colour", "blue"));
        assertThat(stored.get(PID)).isEqualTo(Map.of("max-wals", 9L));
    }

    @Test
    void anotherSpellingOfTheSameValuesDisturbsNoComponent() {
        settings.updated(PID, Map.of("scrub-interval", "1000", "advertise-client-urls", "http://a:1"));
        settings.updated(PID, Map.of("scrub-interval", "1s", "advertise-client-urls", " http://a:1"));

        assertThat(writes).isOne();
    }

    @Test
    void deletingAConfigurationDeletesTheEffectiveOneAndItsProblems() {
        settings.updated(PID, Map.of("colour", "blue"));
        settings.updated(PID, null);

        assertThat(stored).isEmpty();
        assertThat(settings.problems()).isEmpty();
    }

    @Test
    void theMemberFollowsClientCertAuthOfTheListenersUnlessItHasItsOwn() throws IOException {
        settings.updated(PID, Map.of("name", "a"));
        settings.updated(Schema.ENDPOINT, mutualTls());
        assertThat(stored.get(PID)).isEqualTo(Map.of("name", "a", "client-cert-auth", true));

        int before = writes;
        new EffectiveSettings(this).updated(PID, Map.of("name", "a"));
        assertThat(writes).as("after a restart").isEqualTo(before);

        settings.updated(Schema.ENDPOINT, Map.of("client-cert-auth", "false"));
        assertThat(stored.get(PID)).isEqualTo(Map.of("name", "a"));

        settings.updated(PID, Map.of("client-cert-auth", "false"));
        settings.updated(Schema.ENDPOINT, mutualTls());
        assertThat(stored.get(PID)).isEqualTo(Map.of("client-cert-auth", false));
    }

    @ParameterizedTest
    @CsvSource({
        "client-cert-auth, yes",
        "client-cert-auth, true",
        "client-cert-auht, true",
        "client-transport-security.trusted-ca-file, ca.pem",
        "ca-file, ca.pem",
        "tls-min-version, 1.3"
    })
    void aConfigurationThatWouldLoseAProtectionIsNotInForceNorIsTheOneBefore(String key, String value) {
        Map<String, Object> good = Map.of("listen-client-urls", "https://127.0.0.1:1", "auto-tls", "true");
        Map<String, Object> bad = new HashMap<>(good);
        bad.put(key, value);

        settings.updated(Schema.ENDPOINT, bad);
        assertThat(stored).isEmpty();
        assertThat(settings.problems().get(0)).contains(key, "no configuration is in force");

        settings.updated(Schema.ENDPOINT, good);
        assertThat(stored).containsKey(Schema.ENDPOINT);
        settings.updated(Schema.ENDPOINT, bad);
        assertThat(stored).isEmpty();
    }

    @Test
    void aBadChangeOfAProtectionThatIsInForceKeepsThePreviousConfiguration() throws IOException {
        settings.updated(Schema.ENDPOINT, mutualTls());
        Map<String, Object> before = stored.get(Schema.ENDPOINT);
        Map<String, Object> bad = new HashMap<>(mutualTls());
        bad.put("trusted-ca-file", directory.resolve("missing").toString());

        settings.updated(Schema.ENDPOINT, bad);

        assertThat(stored.get(Schema.ENDPOINT)).isNotNull().isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({"client-cert-auth, true", "trusted-ca-file, ca.pem"})
    void theMemberWaitsUntilTheListenersHaveAProtectionThatItsOwnConfigurationNames(String key, String value)
            throws IOException {
        settings.updated(Schema.ENDPOINT, Map.of("metrics", "basic"));
        settings.updated(PID, Map.of(key, value));
        assertThat(stored).doesNotContainKey(PID);
        assertThat(settings.problems()).anyMatch(line -> line.contains(key + " in a valid dev.quoin.endpoint"));

        settings.updated(Schema.ENDPOINT, mutualTls());
        assertThat(stored).containsKey(PID);
    }

    private Map<String, Object> mutualTls() throws IOException {
        return Map.of(
                "listen-client-urls", "https://127.0.0.1:1",
                "auto-tls", "true",
                "client-cert-auth", "true",
                "trusted-ca-file",
                        Files.writeString(directory.resolve("ca.pem"), "").toString());
    }

    @Test
    void listsAtMostTwentyProblemsOfAConfiguration() {
        Map<String, Object> given = new HashMap<>();
        for (int i = 0; i < 100; i++) {
            given.put("key" + i, "");
        }
        settings.updated(PID, given);

        assertThat(settings.problems()).hasSize(21).endsWith("dev.quoin.member: 80 more problems");
    }

    @Override
    public @Nullable Map<String, Object> read(String pid) {
        return stored.get(pid);
    }

    @Override
    public boolean isWritten(String pid) {
        return stored.containsKey(pid);
    }

    @Override
    public void write(String pid, Map<String, Object> values) {
        stored.put(pid, values);
        writes++;
    }

    @Override
    public void delete(String pid) {
        stored.remove(pid);
    }
}
