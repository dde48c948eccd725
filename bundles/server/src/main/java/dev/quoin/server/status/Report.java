package dev.quoin.server.status;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.quoin.api.status.Problem;
import dev.quoin.api.status.Problem.Code;
import dev.quoin.server.membership.MemberIds;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What one member runs. A report is cut to the limits that {@link StatusSource} states, wherever it comes from. */
record Report(Map<String, Map<String, String>> sections, List<Problem> problems, List<String> notes) {
    static final String MEMBER = "member";
    static final String BUNDLES = "bundles";
    static final String FILTERS = "filters";
    static final String AUTHENTICATORS = "authenticators";
    static final String GATE = "gate";

    /** The section of the bundle {@code deploy}. It has the entry {@link #ROLLOUT} while the member takes part in one. */
    static final String DEPLOYMENT = "deployment";

    static final String ROLLOUT = "rollout";
    static final Report EMPTY = of(Map.of());

    static final int ENTRIES_MAX = 1024;
    static final int CHARS_MAX = 500;
    private static final int SECTIONS_MAX = 32;
    private static final int LINES_MAX = 64;
    private static final int JSON_BYTES_MAX = 4 << 20;

    Report {
        sections = cutSections(sections);
        problems = problems.stream()
                .limit(LINES_MAX)
                .map(problem -> problem.code().with(cut(problem.text())))
                .toList();
        notes = notes.stream().limit(LINES_MAX).map(Report::cut).toList();
    }

    static Report of(Map<String, Map<String, String>> sections) {
        return new Report(sections, List.of(), List.of());
    }

    static Report ofProblem(Problem problem) {
        return new Report(Map.of(), List.of(problem), List.of());
    }

    private static Map<String, Map<String, String>> cutSections(Map<String, Map<String, String>> sections) {
        Map<String, Map<String, String>> kept = new LinkedHashMap<>();
        int left = ENTRIES_MAX;
        for (var section : sections.entrySet().stream().limit(SECTIONS_MAX).toList()) {
            Map<String, String> entries = new TreeMap<>();
            section.getValue().entrySet().stream()
                    .sorted(Map.Entry.comparingByKey())
                    .limit(left)
                    .forEach(entry -> entries.put(cut(entry.getKey()), cut(entry.getValue())));
            left -= entries.size();
            kept.put(cut(section.getKey()), entries);
        }
        return kept;
    }

    private static String cut(String text) {
        return text.substring(0, Math.min(text.length(), CHARS_MAX));
    }

    Map<String, String> section(String name) {
        return sections.getOrDefault(name, Map.of());
    }

    /** Adds another report. Where both have an entry, this report's stays. */
    Report with(Report other) {
        Map<String, Map<String, String>> all = new LinkedHashMap<>(sections);
        other.sections.forEach((name, entries) -> {
            Map<String, String> merged = new HashMap<>(entries);
            merged.putAll(section(name));
            all.put(name, merged);
        });
        return new Report(
                all,
                Stream.concat(problems.stream(), other.problems.stream()).toList(),
                Stream.concat(notes.stream(), other.notes.stream()).toList());
    }

    String json(long memberId) {
        JsonObject json = new Gson()
                .toJsonTree(Map.<String, Object>of("id", MemberIds.hex(memberId), "sections", sections, "notes", notes))
                .getAsJsonObject();
        addProblems(json, problems);
        return json.toString();
    }

    /** Adds the array {@code problems} with the texts, and the array {@code codes} with their codes in the same order. */
    static void addProblems(JsonObject json, List<Problem> problems) {
        JsonArray texts = new JsonArray();
        JsonArray codes = new JsonArray();
        for (Problem problem : problems) {
            texts.add(problem.text());
            codes.add(problem.code().id());
        }
        json.add("problems", texts);
        json.add("codes", codes);
    }

    /** Returns empty if the body is not a report, or is that of another member. Unknown fields are ignored. */
    static Optional<Report> parse(byte[] body, long memberId) {
        if (body.length > JSON_BYTES_MAX) {
            return Optional.empty();
        }
        try {
            JsonObject json = JsonParser.parseString(new String(body, UTF_8)).getAsJsonObject();
            if (!json.keySet().containsAll(List.of("id", "sections", "problems", "notes"))
                    || !text(json.get("id")).equals(MemberIds.hex(memberId))) {
                return Optional.empty();
            }
            Map<String, Map<String, String>> sections = new LinkedHashMap<>();
            for (var section : json.get("sections").getAsJsonObject().entrySet()) {
                sections.put(
                        section.getKey(),
                        section.getValue().getAsJsonObject().entrySet().stream()
                                .collect(Collectors.toMap(Map.Entry::getKey, entry -> text(entry.getValue()))));
            }
            return Optional.of(new Report(sections, problems(json), texts(json.get("notes"))));
        } catch (JsonParseException | IllegalStateException e) {
            return Optional.empty();
        }
    }

    /** A report of 1.5.0 has no codes. */
    private static List<Problem> problems(JsonObject json) {
        List<String> texts = texts(json.get("problems"));
        List<String> codes = json.has("codes") ? texts(json.get("codes")) : List.of();
        return IntStream.range(0, texts.size())
                .limit(LINES_MAX)
                .mapToObj(i -> (i < codes.size() ? Code.of(codes.get(i)) : Code.OTHER).with(texts.get(i)))
                .toList();
    }

    private static List<String> texts(JsonElement array) {
        return array.getAsJsonArray().asList().stream().map(Report::text).toList();
    }

    private static String text(JsonElement value) {
        return value.getAsJsonPrimitive().getAsString();
    }
}
