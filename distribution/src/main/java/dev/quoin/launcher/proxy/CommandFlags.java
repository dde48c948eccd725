package dev.quoin.launcher.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.quoin.launcher.flags.FlagValueException;
import dev.quoin.launcher.flags.Kind;
import dev.quoin.launcher.flags.Quoted;
import dev.quoin.launcher.flags.Refusal;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The flags of one command, from {@code <command>.txt} beside this class. They are read as Go's cobra reads them: two
 * dashes, anywhere on the line, and a list flag may be repeated.
 */
final class CommandFlags {
    /** {@code pid} is the configuration that receives the flag under its own name, or empty. */
    private record Definition(String name, Kind kind, String pid, String initial, String help) {}

    private static final int COLUMNS = 5;

    private final Map<String, Definition> definitions = new TreeMap<>();
    private final Map<String, String> given = new HashMap<>();

    CommandFlags(String command) throws IOException {
        try (InputStream table = requireNonNull(CommandFlags.class.getResourceAsStream(command + ".txt"))) {
            for (String line : new String(table.readAllBytes(), UTF_8).lines().toList()) {
                if (!line.isEmpty() && !line.startsWith("#")) {
                    String[] column = line.split(" *\\| *", COLUMNS);
                    Kind kind = Kind.valueOf(column[1].toUpperCase(Locale.ROOT));
                    definitions.put(column[0], new Definition(column[0], kind, column[2], column[3], column[4]));
                }
            }
        }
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
        Definition flag = definitions.get(parts[0]);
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
        for (Definition flag : definitions.values()) {
            if (flag.pid().equals(pid)) {
                properties.put(flag.name(), value(flag.name()));
            }
        }
        return properties;
    }

    String help() {
        StringBuilder out = new StringBuilder();
        for (Definition flag : definitions.values()) {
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
