package dev.quoin.settings;

import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.Quoted;
import dev.quoin.settings.flags.Flag;
import dev.quoin.settings.flags.ListedDefaults;
import dev.quoin.settings.flags.Protections;
import dev.quoin.settings.flags.Settings;
import dev.quoin.settings.flags.Spellings;
import dev.quoin.settings.flags.TrailingComment;
import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One configuration as a user wrote it, checked and converted to what components read. */
final class CheckedConfiguration {
    private static final int SHOWN_CHARS_MAX = 200;

    private final Schema schema;
    private final String pid;
    private final Map<String, Object> given;
    private final Settings settings;
    private final Map<String, Object> values = new TreeMap<>();
    private final List<String> errors = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private boolean unprotected;

    /** {@code given} is without {@link ContainerKeys}. */
    CheckedConfiguration(Schema schema, String pid, Map<String, Object> given) {
        this.schema = schema;
        this.pid = pid;
        this.given = new Form(schema, pid).withoutUnset(given);
        this.settings = new Settings(schema.table());
        this.given.forEach(this::read);
        if (pid.equals(Schema.MEMBER)) {
            normalize();
        }
        Rules rules = new Rules(settings, values);
        rules.violations(pid).forEach(violation -> errors.add(printable(violation)));
        unprotected |= rules.unprotected();
    }

    /**
     * What components are to read. With errors it is as close to what was written as they can take: unknown keys and
     * numbers that cannot be read are left out, and other bad values are unchanged.
     */
    Map<String, Object> values() {
        return values;
    }

    /** What {@code bin/etcd} would refuse, each beginning with its key. */
    List<String> errors() {
        return errors;
    }

    /** Whether {@link #values} name a protection that they would not put in force. */
    boolean unprotected() {
        return unprotected;
    }

    /** What {@code bin/etcd} would accept with a warning. */
    List<String> warnings() {
        return warnings;
    }

    private void read(String name, Object value) {
        Key key = schema.keys(pid).get(name);
        if (ContainerKeys.isForComponents(name)) {
            values.put(name, value);
        } else if (key != null) {
            read(name, key, text(value));
        } else if (schema.hasNoEffect(name)) {
            warnings.add(name + ": has no effect in Quoin");
        } else {
            errors.add(printable(name) + ": " + schema.unknown(pid, name));
        }
    }

    private void read(String name, Key key, String text) {
        if (text.isBlank() && key.isUnsetWhenEmpty()) {
            return;
        }
        // A deprecated name of a flag applies only if the current name is not given.
        boolean counts = name.equals(key.property()) || !given.containsKey(key.property());
        try {
            Object value = key.parse(text);
            if (TrailingComment.isIn(text)) {
                warnings.add(name + ": " + TrailingComment.ADVICE);
            } else if (value instanceof String kept && !kept.equals(kept.stripTrailing())) {
                warnings.add(name + ": the space at the end of the line is part of the value");
            }
            if (counts) {
                values.put(key.property(), value instanceof List<?> list ? list.toArray(new String[0]) : value);
                Flag flag = schema.table().find(key.property());
                if (flag != null) {
                    settings.give(flag, value);
                }
            }
        } catch (FlagValueException e) {
            errors.add(name + ": invalid value " + printable(Quoted.text(text)) + ": " + printable(e.getMessage()));
            Flag flag = schema.table().find(key.property());
            unprotected |= flag != null && Protections.asksInText(flag, text);
            if (counts && (!key.isNumber() || text.matches("[+-]?\\d{1,18}"))) {
                values.put(key.property(), text);
            }
        }
    }

    private void normalize() {
        Spellings spellings = new Spellings(settings, warning -> warnings.add(warning.replace("--", "")));
        try {
            spellings.retention();
        } catch (FlagValueException e) {
            errors.add("auto-compaction-retention: " + printable(e.getMessage()));
        }
        spellings.initialCluster();
        for (String name : List.of("auto-compaction-retention", "auto-compaction-mode", "initial-cluster")) {
            values.computeIfPresent(name, (same, written) -> settings.value(name));
        }
        if (!settings.isExplicit("auto-compaction-retention")) {
            // An empty value stands for the store's default.
            values.remove("auto-compaction-retention", "0");
        }
        if (settings.listsMembers()) {
            addListedDefaults();
        }
    }

    private void addListedDefaults() {
        try {
            new ListedDefaults(settings).advertise();
            for (String name : List.of("initial-advertise-peer-urls", "advertise-client-urls")) {
                values.put(name, settings.list(name).toArray(new String[0]));
            }
        } catch (FlagValueException e) {
            errors.add("members: " + printable(e.getMessage()));
        }
    }

    /** Typed files give numbers, booleans, arrays and collections. */
    static String text(Object value) {
        if (value instanceof Collection<?> elements) {
            return elements.stream().map(String::valueOf).collect(Collectors.joining(","));
        }
        if (value.getClass().isArray()) {
            return text(IntStream.range(0, Array.getLength(value))
                    .mapToObj(index -> Array.get(value, index))
                    .toList());
        }
        return value.toString();
    }

    /** One bounded line, in which an invisible character can be seen. */
    static String printable(@Nullable String text) {
        String line = String.valueOf(text).replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?");
        return line.length() > SHOWN_CHARS_MAX ? line.substring(0, SHOWN_CHARS_MAX) + "..." : line;
    }
}
