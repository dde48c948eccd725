package dev.quoin.os;

import java.util.regex.Pattern;

/** Writes the arguments of a command that a message tells a person to run. */
public final class ShellWords {
    private static final Pattern PLAIN = Pattern.compile("[\\w@+=:,./-]+");

    private ShellWords() {}

    /** Returns a text as one word for this system's shell, in quotes only if it needs them. */
    public static String quote(String text) {
        if (PLAIN.matcher(text).matches()) {
            return text;
        }
        // A Windows path cannot contain a double quote.
        return Platform.WINDOWS ? '"' + text + '"' : "'" + text.replace("'", "'\\''") + "'";
    }
}
