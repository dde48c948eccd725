package dev.quoin.api.trial;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** The secrets that deployments have read from files and variables, which a plugin's exception may quote. It is thread-safe. */
public final class Secrets {
    /** Masking shorter values would make ordinary words and numbers unreadable. */
    private static final int CHARS_MIN = 4;

    private static final int ENTRIES_MAX = 1024;
    private static final int LINES_MAX = 128;
    private static final Pattern URL_PASSWORD = Pattern.compile("://[^:/@\\s]*+:([^@\\s]++)@");

    /** The least recently added secret comes first. Guarded by the class. */
    private static final Set<String> KNOWN = new LinkedHashSet<>();

    private static volatile List<String> longestFirst = List.of();

    private Secrets() {}

    /** Adds a secret, its lines, and the password of a URL in it. Returns all texts that are now masked, the longest first. */
    public static synchronized List<String> add(String secret) {
        List<String> parts = new ArrayList<>(
                secret.lines().limit(LINES_MAX).map(String::strip).toList());
        URL_PASSWORD.matcher(secret).results().limit(LINES_MAX).forEach(url -> parts.add(url.group(1)));
        parts.add(secret);
        parts.removeIf(part -> part.length() < CHARS_MIN);
        parts.forEach(KNOWN::remove);
        KNOWN.addAll(parts);
        while (KNOWN.size() > ENTRIES_MAX) {
            KNOWN.remove(KNOWN.iterator().next());
        }
        longestFirst = KNOWN.stream()
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
        return longestFirst;
    }

    /** Replaces each secret in a text with asterisks. */
    public static String mask(String text) {
        String masked = text;
        for (String secret : longestFirst) {
            masked = masked.replace(secret, "***");
        }
        return masked;
    }
}
