package dev.quoin.gocompat.flags;

/** Text as Go's {@code %q} prints it, as far as flags need it. */
public final class Quoted {
    private Quoted() {}

    public static String text(String text) {
        return '"'
                + text.replace("\\", "\\\\")
                        .replace("\"", "\\\"")
                        .replace("\n", "\\n")
                        .replace("\t", "\\t")
                + '"';
    }
}
