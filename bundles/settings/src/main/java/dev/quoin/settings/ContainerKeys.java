package dev.quoin.settings;

import java.util.Collections;
import java.util.Dictionary;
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

    /** What a properties reader makes of a blank line or comment after a byte order mark, read as UTF-8 or as Latin-1. */
    private static final Pattern MARKED_COMMENT = Pattern.compile("(\\uFEFF|\\u00EF\\u00BB\\u00BF)([#!].*)?");

    private ContainerKeys() {}

    static boolean isForComponents(String key) {
        return FOR_COMPONENTS.matcher(key).matches();
    }

    /** The properties without those that Config Admin or the container adds. */
    static Map<String, Object> without(Dictionary<String, ?> properties) {
        Map<String, Object> own = new TreeMap<>();
        for (String key : Collections.list(properties.keys())) {
            boolean foreign = FOREIGN.matcher(key).matches()
                    || MARKED_COMMENT.matcher(key).matches();
            if (isForComponents(key) || !foreign) {
                own.put(key, properties.get(key));
            }
        }
        return own;
    }
}
