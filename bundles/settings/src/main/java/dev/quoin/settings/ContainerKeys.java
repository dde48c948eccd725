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

    private ContainerKeys() {}

    static boolean isForComponents(String key) {
        return FOR_COMPONENTS.matcher(key).matches();
    }

    /** The properties without those that describe the configuration itself, or are somebody else's. */
    static Map<String, Object> without(Dictionary<String, ?> properties) {
        Map<String, Object> own = new TreeMap<>();
        for (String key : Collections.list(properties.keys())) {
            if (isForComponents(key) || !FOREIGN.matcher(key).matches()) {
                own.put(key, properties.get(key));
            }
        }
        return own;
    }
}
