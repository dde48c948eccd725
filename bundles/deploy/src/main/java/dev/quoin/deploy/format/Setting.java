package dev.quoin.deploy.format;

import dev.quoin.os.Text;
import java.io.IOException;
import java.util.List;

/**
 * The value of one property of a configuration.
 *
 * @param values the items of a list; for every other kind, exactly one string
 */
public record Setting(Kind kind, List<String> values) {
    /** Tells how a member gets the property's value. */
    public enum Kind {
        TEXT,
        LIST,
        /** The value is the content of a file on the member's machine. */
        FILE,
        /** The value is that of an environment variable of the member's process. */
        ENV
    }

    /** Returns the value that a file of the kind {@link Kind#FILE} holds. */
    public static String ofFile(byte[] content) throws IOException {
        String text = Text.decode(content);
        // Spaces may be part of a secret. The line break and the blank lines after it are not.
        int end = text.stripTrailing().length();
        return text.substring(0, end) + text.substring(end).lines().findFirst().orElse("");
    }
}
