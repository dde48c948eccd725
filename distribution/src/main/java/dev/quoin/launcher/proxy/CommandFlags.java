package dev.quoin.launcher.proxy;

import static java.util.Objects.requireNonNull;

import dev.quoin.gocompat.flags.FlagSet;
import dev.quoin.gocompat.flags.FlagSet.Flag;
import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.ParsedLine;
import dev.quoin.gocompat.flags.Quoted;
import dev.quoin.launcher.flags.Refusal;
import dev.quoin.settings.flags.CommandFlag;
import dev.quoin.settings.flags.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The flags of one command. They are read as Go's cobra reads them: two
 * dashes, anywhere on the line, and a list flag may be repeated.
 */
final class CommandFlags {
    private final Map<String, CommandFlag> definitions = new TreeMap<>();
    private final Map<String, String> given = new HashMap<>();

    CommandFlags(String command) {
        CommandFlag.of(command).forEach(flag -> definitions.put(flag.name(), flag));
    }

    /** Returns false if help was asked for. */
    boolean parse(List<String> arguments) throws Refusal {
        List<Flag> flags = new ArrayList<>(List.of(new Flag(List.of("--help", "-h"), true)));
        definitions.forEach((name, flag) -> flags.add(new Flag(List.of("--" + name), flag.kind() == Kind.BOOL)));
        Map<String, List<String>> values;
        try {
            values = ParsedLine.posix(new FlagSet(flags), arguments).values();
        } catch (FlagValueException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
        if (values.getOrDefault("--help", List.of()).contains("true")) {
            return false;
        }
        for (CommandFlag flag : definitions.values()) {
            for (String value : values.getOrDefault("--" + flag.name(), List.of())) {
                give(flag, value);
            }
        }
        return true;
    }

    private void give(CommandFlag flag, String value) throws Refusal {
        try {
            flag.kind().parse(value, List.of());
        } catch (FlagValueException e) {
            throw usage("invalid argument " + Quoted.text(value) + " for \"--" + flag.name() + "\" flag: "
                    + e.getMessage());
        }
        given.merge(flag.name(), value, (first, next) -> flag.kind() == Kind.NAMES ? first + "," + next : next);
    }

    private static Refusal usage(String reason) {
        return new Refusal(Refusal.Form.USAGE, reason);
    }

    boolean isGiven(String name) {
        return given.containsKey(name);
    }

    String text(String name) {
        return given.getOrDefault(name, requireNonNull(definitions.get(name)).initial());
    }

    /** The value as Config Admin takes it: durations in milliseconds, lists as arrays. */
    Object value(String name) {
        try {
            Object value = requireNonNull(definitions.get(name)).kind().parse(text(name), List.of());
            return value instanceof List<?> list ? list.toArray(new String[0]) : value;
        } catch (FlagValueException e) {
            throw new IllegalStateException("default of " + name, e);
        }
    }

    Map<String, Object> configuration(String pid) {
        Map<String, Object> properties = new TreeMap<>();
        for (CommandFlag flag : definitions.values()) {
            if (flag.pid().equals(pid)) {
                properties.put(flag.name(), value(flag.name()));
            }
        }
        return properties;
    }

    String help() {
        StringBuilder out = new StringBuilder();
        for (CommandFlag flag : definitions.values()) {
            out.append("  --")
                    .append(flag.name())
                    .append(" '")
                    .append(flag.initial())
                    .append("'\n    ");
            out.append(flag.help()).append('\n');
        }
        return out.toString();
    }
}
