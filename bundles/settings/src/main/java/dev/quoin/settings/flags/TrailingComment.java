package dev.quoin.settings.flags;

import dev.quoin.gocompat.flags.Spaces;
import java.util.regex.Pattern;

/** What looks like a comment after a value. Java properties, and YAML's blocks of text, take it for part of the value. */
public final class TrailingComment {
    public static final String ADVICE = "a # is part of the value here; put the comment on a line before the key";

    private static final Pattern START = Pattern.compile(Spaces.ANY + "#|^#" + Spaces.ANY);

    private TrailingComment() {}

    /** Returns false for a colour such as {@code #fff}, and for the fragment of a URL. */
    public static boolean isIn(String value) {
        return START.matcher(value).find();
    }
}
