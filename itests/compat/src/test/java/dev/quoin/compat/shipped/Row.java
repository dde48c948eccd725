package dev.quoin.compat.shipped;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One line of a file in {@code src/test/resources/shipped}. The {@code README.md} there describes the format.
 *
 * @param expected a regular expression that the output must contain
 * @param trimmed what the command must fail with in the trimmed distribution, or null if it does the same there
 */
record Row(
        Kind kind, String line, String expected, @Nullable String trimmed) {
    /** In place of a refusal: the row needs an earlier one that the trimmed distribution cannot run. */
    static final String LEFT_OUT = "-";

    static final Path DIRECTORY = Path.of("src/test/resources/shipped").toAbsolutePath();

    private static final Pattern FORMAT = Pattern.compile("([$!&%.]) (.+?)(?: +=> (.+?))?(?: +trimmed=> (.+))?");
    private static final Pattern PROGRAM = Pattern.compile("(?:\\w+=\\S* )*(\\S+).*");

    enum Kind {
        RIGHT,
        MISTAKE,
        BACKGROUND,
        PREPARATION,
        STOP
    }

    static List<Row> read(Path file) throws IOException {
        List<Row> rows = new ArrayList<>();
        for (String text : Files.readAllLines(file)) {
            if (text.isBlank() || text.startsWith("#")) {
                continue;
            }
            Matcher row = FORMAT.matcher(text);
            if (!row.matches() || (row.group(3) == null && "%.".indexOf(text.charAt(0)) < 0)) {
                throw new IOException(file + " has a line that is no row, or that expects nothing: " + text);
            }
            Kind kind = Kind.values()["$!&%.".indexOf(text.charAt(0))];
            rows.add(new Row(kind, row.group(2), row.group(3) == null ? "" : row.group(3), row.group(4)));
        }
        return rows;
    }

    /** The first word after the variables. */
    String program() {
        return PROGRAM.matcher(line).replaceFirst("$1");
    }

    boolean runs(String command) {
        return (line + " ").startsWith(command + " ") && !line.contains("--help");
    }
}
