package dev.quoin.launcher.flags;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.settings.flags.Flag;
import dev.quoin.settings.flags.FlagTable;
import dev.quoin.settings.flags.Kind;
import dev.quoin.settings.flags.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The tables of {@code docs/configuration.md} are those of {@code flags.txt}; {@code -Drewrite} rewrites them. */
class ConfigurationDocumentTest {
    private static final Path DOCUMENT = Path.of("docs/configuration.md");
    private static final String MARK = "<!-- from flags.txt; -Drewrite rewrites what follows -->\n";

    @Test
    void tellsEveryFlag() throws IOException {
        String document = Files.readString(DOCUMENT);
        String expected = document.substring(0, document.indexOf(MARK) + MARK.length()) + tables();
        if (System.getProperty("rewrite") != null) {
            Files.writeString(DOCUMENT, expected);
        }
        assertThat(Files.readString(DOCUMENT)).isEqualTo(expected);
    }

    private static String tables() {
        List<Flag> flags = List.copyOf(FlagTable.load().all());
        StringBuilder out = new StringBuilder();
        for (String group : flags.stream().map(Flag::group).distinct().toList()) {
            out.append("\n## ").append(group).append("\n");
            List<Flag> rows = new ArrayList<>();
            Map<String, List<String>> lists = new TreeMap<>();
            for (Flag flag :
                    flags.stream().filter(each -> each.group().equals(group)).toList()) {
                String sentence = sharedSentence(flag, flags);
                if (sentence.isEmpty()) {
                    rows.add(flag);
                } else {
                    lists.computeIfAbsent(sentence, key -> new ArrayList<>()).add("`" + flag.name() + "`");
                }
            }
            if (!rows.isEmpty()) {
                out.append("\n| flag | kind | default | meaning | notes |\n|---|---|---|---|---|\n");
                rows.forEach(flag -> out.append(row(flag)));
            }
            lists.forEach((sentence, names) -> out.append("\n" + sentence.formatted(String.join(", ", names)) + "\n"));
        }
        return out.toString();
    }

    /** Returns the format of a sentence that says all about this flag and others like it, or nothing if it needs a row. */
    private static String sharedSentence(Flag flag, List<Flag> flags) {
        if (flag.kind() == Kind.BOOLS && notes(flag).equals("ignored; no PID; no key")) {
            return "%s: " + flag.help() + " They allow any value after `=` but need none, and have no key in the file.";
        }
        if (flags.stream().anyMatch(current -> differsOnlyByPrefix(flag, current))) {
            return "At compatibility level " + levels(flag)
                    + ", each of these flags is an older name for the flag without the prefix `experimental-`: %s.";
        }
        return "";
    }

    private static boolean differsOnlyByPrefix(Flag older, Flag current) {
        return older.name().equals("experimental-" + current.name())
                && older.help().equals("Older name of --" + current.name() + ".")
                && older.key().equals(older.name())
                && older.kind() == current.kind()
                && older.status() == current.status()
                && older.places().equals(current.places())
                && older.defaults().equals(current.defaults());
    }

    private static String row(Flag flag) {
        String defaults = flag.defaults().entrySet().stream()
                .map(ConfigurationDocumentTest::defaultText)
                .collect(Collectors.joining(", "));
        String kind = flag.kind().name().toLowerCase(Locale.ROOT);
        return "| `%s` | %s | %s | %s | %s |\n".formatted(flag.name(), kind, defaults, flag.help(), notes(flag));
    }

    /** Lists only what differs from the usual flag, which the page describes above its tables. */
    private static String notes(Flag flag) {
        String key = flag.key().equals(flag.name()) ? "" : flag.key().isEmpty() ? "no key" : "key `" + flag.key() + "`";
        return Stream.of(flag.status() == Flag.Status.IGNORED ? "ignored" : "", levels(flag), places(flag), key)
                .filter(note -> !note.isEmpty())
                .collect(Collectors.joining("; "));
    }

    private static String levels(Flag flag) {
        // Level 3.3 also accepts the flags of 3.4.
        Level first = flag.knownAt(Level.V3_3) ? Level.V3_3 : flag.first();
        if (first == Level.V3_3 && flag.last() == Level.V3_7) {
            return "";
        }
        return first == flag.last() ? first.toString() : first + "–" + flag.last();
    }

    private static String places(Flag flag) {
        String places = flag.places().entrySet().stream()
                .map(place -> Configurations.PIDS.get(place.getKey())
                        + (place.getValue().equals(flag.name()) ? "" : " as `" + place.getValue() + "`"))
                .collect(Collectors.joining(", "));
        return switch (places) {
            case "" -> "no PID";
            case "dev.quoin.member" -> "";
            default -> places;
        };
    }

    private static String defaultText(Map.Entry<Level, String> entry) {
        String text = entry.getValue().isEmpty() ? "" : "`" + entry.getValue() + "`";
        if (entry.getKey() == Level.V3_3) {
            return (text.isEmpty() ? "none" : text) + " at 3.3";
        }
        return entry.getKey() == Level.V3_4 ? text : text + " from " + entry.getKey();
    }
}
