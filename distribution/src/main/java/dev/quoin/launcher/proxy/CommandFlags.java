package dev.quoin.launcher.proxy;

import static java.util.Objects.requireNonNull;

import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.Quoted;
import dev.quoin.launcher.flags.Refusal;
import dev.quoin.settings.flags.CommandFlag;
import dev.quoin.settings.flags.Kind;
import java.util.HashMap;
import java.util.Iterator;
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
        for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
            String argument = rest.next();
            if (argument.equals("--help") || argument.equals("-h")) {
                return false;
            } else if (argument.equals("--")) {
                break;
            } else if (argument.startsWith("--")) {
                flag(argument.substring(2), rest);
            } else if (argument.startsWith("-") && argument.length() > 1) {
                throw usage("unknown shorthand flag: '" + argument.charAt(1) + "' in " + argument);
            }
        }
        return true;
    }

    private void flag(String text, Iterator<String> rest) throws Refusal {
        String[] parts = text.split("=", 2);
        CommandFlag flag = definitions.get(parts[0]);
        if (flag == null) {
            throw usage("unknown flag: --" + parts[0]);
        }
        if (parts.length == 1 && flag.kind() != Kind.BOOL && !rest.hasNext()) {
            throw usage("flag needs an argument: --" + flag.name());
        }
        String value = parts.length == 2 ? parts[1] : flag.kind() == Kind.BOOL ? "true" : rest.next();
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
