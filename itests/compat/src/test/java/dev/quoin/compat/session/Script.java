package dev.quoin.compat.session;

import dev.quoin.itests.support.Release;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A list of steps, and the flags of the server that they want.
 *
 * @param name its file, without the ending
 */
record Script(String name, List<String> options, List<Step> steps) {

    /** In the order of the coverage table. */
    static final List<String> NAMES = List.of(
            "kv",
            "rangestream",
            "txn",
            "watch",
            "lease",
            "lock",
            "maintenance",
            "downgrade",
            "quota",
            "edge",
            "gateway",
            "ctl",
            "auth");

    private static final Pattern REPETITION = Pattern.compile("\\$\\{([^{}*]+)\\*([0-9]+)}");

    /** {@code 3.5-3.6}, {@code 3.6-} or {@code -3.5}, and what follows it. */
    private static final Pattern LEVELS = Pattern.compile("(?:3\\.(\\d))?-(?:3\\.(\\d))?(?: +(.*))?");

    /** With the steps of all levels. */
    static Script read(String name) {
        return parse(name, text(name));
    }

    /** With the steps and differences of one level; without any step if the script is not for that level. */
    static Script read(String name, Release release) {
        return parse(name, text(name), release);
    }

    private static String text(String name) {
        try (InputStream in = Script.class.getResourceAsStream("/session/" + name + ".txt")) {
            if (in == null) {
                throw new IllegalArgumentException("no script " + name);
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Script parse(String name, String text) {
        return parse(name, text, null);
    }

    private static Script parse(String name, String text, @Nullable Release release) {
        List<String> options = new ArrayList<>();
        List<Step> steps = new ArrayList<>();
        String rpc = "";
        String aspect = "";
        String difference = "";
        boolean included = true;
        int number = 0;
        for (String line : lines(text)) {
            if (line.startsWith("levels ")) {
                included = includes(line.substring(7), release);
            } else if (line.startsWith("options ")) {
                if (included) {
                    options.addAll(List.of(line.substring(8).split("\\s+")));
                }
            } else if (line.startsWith("== ")) {
                int colon = line.indexOf(": ");
                rpc = line.substring(3, colon);
                aspect = line.substring(colon + 2);
            } else if (line.startsWith("~differs ")) {
                String section = line.substring(9).strip();
                Matcher levels = LEVELS.matcher(section);
                if (!levels.matches()) {
                    difference = section;
                } else if (includes(section, release)) {
                    difference = levels.group(3);
                }
            } else {
                String[] parts = expand(line).split("\\s", 2);
                String rest = parts.length == 2 ? parts[1] : "";
                number++;
                if (included) {
                    steps.add(new Step(name, number, rpc, aspect, difference, parts[0], rest));
                }
                difference = "";
            }
        }
        return new Script(name, List.copyOf(options), List.copyOf(steps));
    }

    private static boolean includes(String range, @Nullable Release release) {
        Matcher levels = LEVELS.matcher(range);
        if (!levels.matches()) {
            throw new IllegalArgumentException("not a range of levels: " + range);
        }
        return release == null
                || ((levels.group(1) == null || Integer.parseInt(levels.group(1)) <= release.minor())
                        && (levels.group(2) == null || release.minor() <= Integer.parseInt(levels.group(2))));
    }

    /** Without comments and empty lines, continued lines joined. */
    private static List<String> lines(String text) {
        List<String> lines = new ArrayList<>();
        for (String line : text.lines().toList()) {
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            if (line.startsWith(" ")) {
                int last = lines.size() - 1;
                lines.set(last, lines.get(last) + "\n" + line.strip());
            } else {
                lines.add(line.strip());
            }
        }
        return lines;
    }

    private static String expand(String line) {
        Matcher matcher = REPETITION.matcher(line);
        StringBuilder out = new StringBuilder();
        while (matcher.find()) {
            matcher.appendReplacement(out, "");
            out.append(matcher.group(1).repeat(Integer.parseInt(matcher.group(2))));
        }
        return matcher.appendTail(out).toString();
    }
}
