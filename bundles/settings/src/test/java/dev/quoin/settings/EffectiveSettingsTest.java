package dev.quoin.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class EffectiveSettingsTest implements EffectiveSettings.Store {
    private static final String PID = Schema.MEMBER;

    private final Map<String, Map<String, Object>> stored = new HashMap<>();
    private final EffectiveSettings settings = new EffectiveSettings(this);
    private int writes;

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
    void theMemberFollowsClientCertAuthOfTheListenersUnlessItHasItsOwn() {
        settings.updated(PID, Map.of("name", "a"));
        settings.updated(Schema.ENDPOINT, Map.of("client-cert-auth", "true"));
        assertThat(stored.get(PID)).isEqualTo(Map.of("name", "a", "client-cert-auth", true));

        int before = writes;
        new EffectiveSettings(this).updated(PID, Map.of("name", "a"));
        assertThat(writes).as("after a restart").isEqualTo(before);

        settings.updated(Schema.ENDPOINT, Map.of("client-cert-auth", "false"));
        assertThat(stored.get(PID)).isEqualTo(Map.of("name", "a"));

        settings.updated(PID, Map.of("client-cert-auth", "false"));
        settings.updated(Schema.ENDPOINT, Map.of("client-cert-auth", "true"));
        assertThat(stored.get(PID)).isEqualTo(Map.of("client-cert-auth", false));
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
    public void write(String pid, Map<String, Object> values) {
        stored.put(pid, values);
        writes++;
    }

    @Override
    public void delete(String pid) {
        stored.remove(pid);
    }
}
