package dev.quoin.settings;

import java.util.Collections;
import java.util.Dictionary;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Keys in Quoin's configurations that are not Quoin's. No flag has a dot in its name. */
final class ContainerKeys {
    /** Declarative Services reads these from a component's configuration. */
    private static final Pattern FOR_COMPONENTS = Pattern.compile(".+\\.(target|cardinality\\.minimum)");

    /** Added by Config Admin, File Install, Karaf, consoles and the like, or in a third party's name space. */
    private static final Pattern FOREIGN =
            Pattern.compile("(?i)[:._].*|(service|component|osgi|felix|karaf|eclipse|equinox"
                    + "|jmx|jcr|sling|fabric|kura|org|com|net|io)[.:].*");

    /** A byte order mark, read as UTF-8 or as Latin-1. A properties reader leaves it on the first key. */
    private static final Pattern MARK = Pattern.compile("^(\\uFEFF|\\u00EF\\u00BB\\u00BF)");

    /** What is left of a blank line or a comment that followed the mark. */
    private static final Pattern COMMENT = Pattern.compile("([#!].*)?");

    private ContainerKeys() {}

    static boolean isForComponents(String key) {
        return FOR_COMPONENTS.matcher(key).matches();
    }

    /** A key that cannot be a flag stays as it was written, for the error that names it. */
    private static String asFlag(String key) {
        return key.matches("[\\p{Alnum}-]+") ? key.toLowerCase(Locale.ROOT) : key;
    }

    static String unmarked(String key) {
        return MARK.matcher(key).replaceFirst("");
    }

    /** The properties without those that Config Admin or the container adds. Config Admin ignores a key's case, and flags are in lower case. */
    static Map<String, Object> without(Dictionary<String, ?> properties) {
        Map<String, Object> own = new TreeMap<>();
        for (String written : Collections.list(properties.keys())) {
            String key = unmarked(written);
            if (isForComponents(key)) {
                own.put(key, properties.get(written));
            } else if (key.equals(written) && !FOREIGN.matcher(key).matches()) {
                own.put(asFlag(key), properties.get(written));
            } else if (!FOREIGN.matcher(key).matches() && !COMMENT.matcher(key).matches()) {
                // It was on the first line, so a later line with the same key wins.
                own.putIfAbsent(asFlag(key), properties.get(written));
            }
        }
        return own;
    }
}
