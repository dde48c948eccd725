package dev.quoin.lib.log;

import java.util.regex.Pattern;

/** Hides the user and password of the URLs in a text. */
public final class UrlCredentials {
    /** It ends at the last {@code @} before the path, because a password may have one. */
    private static final Pattern USER_INFORMATION = Pattern.compile("://[^\\s/\"]{1,4096}@");

    private UrlCredentials() {}

    /** Returns the text with asterisks in their place. */
    public static String mask(String text) {
        return text.indexOf('@') < 0 ? text : USER_INFORMATION.matcher(text).replaceAll("://***@");
    }
}
