package dev.quoin.settings;

import dev.quoin.settings.flags.Flag;
import dev.quoin.settings.flags.KeyNames;
import dev.quoin.settings.flags.Protections;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the {@link Protections} that a configuration asks for, under whatever name, and that would not be in force. */
final class AskedProtections {
    private final Schema schema;
    private final Map<String, Map<String, Object>> written;

    /** {@code written} has all configurations as users wrote them, by PID. */
    AskedProtections(Schema schema, Map<String, Map<String, Object>> written) {
        this.schema = schema;
        this.written = written;
    }

    /** Returns a problem for each key of {@code given} whose protection is lost if {@code effective} is what components read. */
    List<String> lost(String pid, Map<String, Object> given, Map<String, Object> effective) {
        List<String> lost = new ArrayList<>();
        given.forEach((key, value) -> meant(pid, key)
                .filter(flag -> Protections.asksInText(flag, CheckedConfiguration.text(value)))
                .ifPresent(flag -> {
                    String home = home(pid, flag);
                    // Another configuration answers for what is written in it. One that does not exist opens no port.
                    Map<String, Object> absent = home.equals(Schema.ENCRYPTION) ? Map.of() : null;
                    Map<String, Object> there = home.equals(pid) ? effective : written.getOrDefault(home, absent);
                    if (there != null && !has(there, flag)) {
                        lost.add(CheckedConfiguration.printable(key) + ": is not in force; it needs " + flag.name()
                                + " in a valid " + home);
                    }
                }));
        return lost;
    }

    private Optional<Flag> meant(String pid, String key) {
        return schema.keys(pid).containsKey(key) || ContainerKeys.isForComponents(key)
                ? Optional.ofNullable(schema.table().find(key))
                : KeyNames.resembled(schema.table(), key);
    }

    /** The configuration that enforces a flag. The member accepts some keys that only the listeners enforce. */
    private String home(String pid, Flag flag) {
        if (!pid.equals(Schema.MEMBER) && schema.keys(pid).containsKey(flag.name())) {
            return pid;
        }
        if (schema.keys(Schema.ENCRYPTION).containsKey(flag.name())) {
            return Schema.ENCRYPTION;
        }
        return flag.places().containsKey("m") && !flag.places().containsKey("e") ? Schema.MEMBER : Schema.ENDPOINT;
    }

    /** A listener with a CA file demands certificates by itself. */
    private boolean has(Map<String, Object> configuration, Flag flag) {
        String authority = flag.name().replace("client-cert-auth", "trusted-ca-file");
        return isSet(configuration, flag) || isSet(configuration, schema.table().get(authority));
    }

    private static boolean isSet(Map<String, Object> configuration, Flag flag) {
        Object value = configuration.get(flag.name());
        return value != null && Protections.asksInText(flag, CheckedConfiguration.text(value));
    }
}
