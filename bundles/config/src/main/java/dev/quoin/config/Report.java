package dev.quoin.config;

import jakarta.json.Json;
import jakarta.json.JsonArrayBuilder;
import jakarta.json.JsonBuilderFactory;
import jakarta.json.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Semaphore;

/** What this framework made of each key, for {@code quoin config status}. The README has the format. It holds no value. */
final class Report {
    static final int CHARACTERS_MAX = 256 << 10;

    enum State {
        APPLIED,
        LOCAL,
        REFUSED,
        FAILED
    }

    /**
     * The check of one key.
     *
     * @param seen the revision that was checked
     * @param lastGood that of the last valid value; 0 if there is none, or the state file does not have it
     * @param refusal why the value was refused; empty if it was not
     */
    record Checked(String pid, long seen, long lastGood, String refusal) {}

    /** Has a permit after each change. */
    final Semaphore changes = new Semaphore(0);

    private final String prefix;
    private List<Checked> keys = List.of();
    private Map<String, State> outcomes = Map.of();
    private String problem = "it has not listed the keys yet";

    Report(String prefix) {
        this.prefix = prefix;
    }

    synchronized void checked(List<Checked> all) {
        keys = List.copyOf(all);
        problem("");
    }

    /** What became of the last good values, by PID. */
    synchronized void outcomes(Map<String, State> all) {
        outcomes = Map.copyOf(all);
        changes.release();
    }

    /** Why the framework takes no change. */
    synchronized void problem(String text) {
        problem = text;
        changes.release();
    }

    synchronized String json(String framework) {
        JsonBuilderFactory json = Json.createBuilderFactory(Map.of());
        JsonArrayBuilder rows = json.createArrayBuilder();
        int characters = 0;
        int omitted = 0;
        for (Checked key : keys.stream()
                .sorted(Comparator.comparing(checked -> state(checked) == State.APPLIED))
                .toList()) {
            JsonObject row = json.createObjectBuilder()
                    .add("pid", key.pid())
                    .add("seen", key.seen())
                    .add("revision", outcomes.get(key.pid()) == State.APPLIED ? key.lastGood() : 0)
                    .add("state", state(key).name().toLowerCase(Locale.ROOT))
                    .add("reason", key.refusal())
                    .build();
            int length = row.toString().length();
            if (characters + length <= CHARACTERS_MAX) {
                characters += length;
                rows.add(row);
            } else {
                omitted++;
            }
        }
        return json.createObjectBuilder()
                .add("framework", framework)
                .add("prefix", prefix)
                .add("problem", problem)
                .add("omitted", omitted)
                .add("configurations", rows)
                .build()
                .toString();
    }

    private State state(Checked key) {
        return key.refusal().isEmpty() ? outcomes.getOrDefault(key.pid(), State.FAILED) : State.REFUSED;
    }
}
