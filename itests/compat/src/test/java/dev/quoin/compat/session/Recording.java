package dev.quoin.compat.session;

import dev.quoin.itests.support.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What one release of etcd answered to one script, kept in {@code src/test/recorded}. Each step is a line that begins with
 * {@code >}, followed by the lines of its answer, each behind a {@code |}.
 */
record Recording(Release release, Script script) {

    private static final Path DIRECTORY = Path.of("src", "test", "recorded");

    /** The lines of {@code /debug/vars} that describe the recording machine. */
    private static final Pattern LOCAL = Pattern.compile("(?m)^\"(?:cmdline|memstats)\":.*\n");

    boolean exists() {
        return Files.exists(file());
    }

    String text() throws IOException {
        return Files.readString(file());
    }

    void write(List<String> answers) throws IOException {
        StringBuilder out = new StringBuilder(heading()).append('\n');
        for (int i = 0; i < answers.size(); i++) {
            out.append(request(script.steps().get(i))).append('\n');
            for (String line : LOCAL.matcher(answers.get(i)).replaceAll("").split("\n", -1)) {
                out.append('|')
                        .append(line.replace("\\", "\\\\").replace("\r", "\\r"))
                        .append('\n');
            }
        }
        Files.createDirectories(DIRECTORY.resolve(release.toString()));
        Files.writeString(file(), out);
    }

    /** The answers, one for each step. Fails if the script has changed since they were recorded. */
    List<String> answers() throws IOException {
        List<String> requests = new ArrayList<>();
        List<List<String>> answers = new ArrayList<>();
        List<String> lines = text().lines().toList();
        for (String line : lines.subList(1, lines.size())) {
            if (line.startsWith(">")) {
                requests.add(line);
                answers.add(new ArrayList<>());
            } else {
                answers.get(answers.size() - 1).add(unescape(line.substring(1)));
            }
        }
        if (!lines.get(0).equals(heading())
                || !requests.equals(
                        script.steps().stream().map(Recording::request).toList())) {
            throw new IOException(file() + " is out of date. Record it again: itests/compat/record " + script.name());
        }
        return answers.stream().map(answer -> String.join("\n", answer)).toList();
    }

    private static String unescape(String line) {
        return List.of(line.split("\\\\\\\\", -1)).stream()
                .map(part -> part.replace("\\r", "\r"))
                .collect(Collectors.joining("\\"));
    }

    private String heading() {
        return ("options " + String.join(" ", script.options())).strip();
    }

    private static String request(Step step) {
        return ("> " + Normal.runs(step.verb() + " " + step.rest()).replace('\n', ' ')).strip();
    }

    private Path file() {
        return DIRECTORY.resolve(release.toString()).resolve(script.name() + ".txt");
    }
}
