package dev.quoin.itests.hosts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A page of the documentation as a reader follows it: a fenced block below a line that is nothing but a bold path is that file,
 * a block {@code sh} is run, and a block {@code text} below one is what it prints.
 */
final class Guide {
    /** Commands, and what they print; null where the page does not say. */
    record Step(String commands, @Nullable String printed) {}

    private final List<String> lines;
    private final List<Step> steps = new ArrayList<>();
    private final Map<String, String> files = new TreeMap<>();

    private Guide(List<String> lines) {
        this.lines = lines;
        parse();
    }

    static Guide read(Path page) throws IOException {
        return new Guide(Files.readAllLines(page));
    }

    /** The page from a heading on. */
    Guide from(String heading) {
        return new Guide(lines.subList(lines.indexOf(heading), lines.size()));
    }

    /** The section whose heading begins with a text. */
    Guide section(String start) {
        return new Guide(lines.stream()
                .dropWhile(line -> !line.startsWith(start))
                .skip(1)
                .takeWhile(line -> !line.startsWith("## "))
                .toList());
    }

    List<Step> steps() {
        return steps;
    }

    /** The content of each file that the page shows, by its path. */
    Map<String, String> files() {
        return files;
    }

    private void parse() {
        String path = "";
        for (int at = 0; at < lines.size(); at++) {
            String line = lines.get(at);
            if (line.startsWith("**") && line.endsWith("**")) {
                path = line.substring(2, line.length() - 2);
            } else if (line.startsWith("```")) {
                int end = at + 1;
                while (!lines.get(end).equals("```")) {
                    end++;
                }
                String text = String.join("\n", lines.subList(at + 1, end)) + "\n";
                take(line.substring(3).toLowerCase(Locale.ROOT), path, text);
                path = "";
                at = end;
            }
        }
    }

    private void take(String language, String path, String text) {
        if (!path.isEmpty()) {
            files.put(path, text);
        } else if (language.equals("sh")) {
            steps.add(new Step(text, null));
        } else if (language.equals("text") && !steps.isEmpty()) {
            Step last = steps.remove(steps.size() - 1);
            steps.add(new Step(last.commands, text));
        } else {
            throw new IllegalArgumentException(
                    "a block of the page is neither a file nor a command nor its output: " + text);
        }
    }
}
