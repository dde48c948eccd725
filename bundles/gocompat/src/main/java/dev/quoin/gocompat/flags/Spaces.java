package dev.quoin.gocompat.flags;

/** White space in what users write. It includes the no-break and zero-width spaces of text that is copied from a web page. */
public final class Spaces {
    /** A regular expression for one such character. */
    public static final String ANY = "[\\s\\p{Z}\\u200B\\u2060\\uFEFF]";

    private Spaces() {}

    /** Returns the text without the white space at its ends. */
    public static String strip(String text) {
        return text.replaceAll("^" + ANY + "++|(?<!" + ANY + ")" + ANY + "++\\z", "");
    }
}
