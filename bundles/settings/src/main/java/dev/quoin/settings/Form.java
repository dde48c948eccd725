package dev.quoin.settings;

import dev.quoin.settings.flags.Flag;
import dev.quoin.settings.flags.Level;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What a console's form shows for the keys that are not set. A console saves every field, also the empty ones, so a key that has
 * the text of such a field counts as not set.
 */
final class Form {
    /** What is in force without these follows from other keys, or from the store. */
    private static final Set<String> DERIVED = Set.of(
            "initial-cluster", "initial-advertise-peer-urls", "advertise-client-urls", "auto-compaction-retention");

    private final Schema schema;
    private final String pid;

    Form(Schema schema, String pid) {
        this.schema = schema;
        this.pid = pid;
    }

    /** A key's default, or the empty string if it has none that always holds. */
    String fixedDefault(String name) {
        Flag flag = schema.table().find(name);
        return flag == null || flag.defaultDependsOnLevel() || DERIVED.contains(name)
                ? ""
                : flag.defaultAt(Level.DEFAULT);
    }

    /** The field of a key that is not set. It has the default only where an empty text would be another value. */
    String unsetText(Key key) {
        return key.isUnsetWhenEmpty() ? "" : fixedDefault(key.property());
    }

    /** The properties without those that count as not set. */
    Map<String, Object> withoutUnset(Map<String, Object> properties) {
        Map<String, Object> set = new TreeMap<>(properties);
        // The other configurations are described by the bundles that read them.
        if (pid.equals(Schema.MEMBER) || pid.equals(Schema.ENDPOINT)) {
            set.entrySet().removeIf(property -> {
                Key key = schema.keys(pid).get(property.getKey());
                return key != null
                        && CheckedConfiguration.text(property.getValue()).equals(unsetText(key));
            });
        }
        return set;
    }
}
