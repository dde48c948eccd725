package dev.quoin.os;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The arguments of a program on Windows, which are one string. The {@code .cmd} scripts pass it in a variable, because
 * {@code java.exe} replaces the characters that its code page lacks, and expands {@code *} and {@code ?} to file names.
 */
public final class WindowsArguments {
    /** The environment variable that holds the arguments. */
    public static final String VARIABLE = "QUOIN_ARGUMENTS";

    private WindowsArguments() {}

    /** Splits by the rules of Microsoft's C runtime, in which backslashes are special only before a quotation mark. */
    public static List<String> split(String line) {
        List<String> arguments = new ArrayList<>();
        StringBuilder argument = new StringBuilder();
        boolean begun = false;
        boolean quoted = false;
        int backslashes = 0;
        for (int at = 0; at < line.length(); at++) {
            char next = line.charAt(at);
            boolean separator = !quoted && (next == ' ' || next == '\t');
            if (next == '"') {
                argument.setLength(argument.length() - (backslashes + 1) / 2);
                if (backslashes % 2 == 1) {
                    argument.append('"');
                } else if (quoted && line.startsWith("\"", at + 1)) {
                    argument.append('"');
                    at++;
                } else {
                    quoted = !quoted;
                }
            } else if (!separator) {
                argument.append(next);
            } else if (begun) {
                arguments.add(argument.toString());
                argument.setLength(0);
            }
            begun = !separator;
            backslashes = next == '\\' ? backslashes + 1 : 0;
        }
        if (begun) {
            arguments.add(argument.toString());
        }
        return arguments;
    }

    /** Returns a line that {@link #split} takes apart into these arguments. */
    static String join(List<String> arguments) {
        return arguments.stream()
                .map(argument -> argument.replaceAll("(\\\\+)(?=\"|\\z)", "$1$1"))
                .map(argument -> '"' + argument.replace("\"", "\\\"") + '"')
                .collect(Collectors.joining(" "));
    }
}
