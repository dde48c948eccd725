package dev.quoin.deploy.format;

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
}
