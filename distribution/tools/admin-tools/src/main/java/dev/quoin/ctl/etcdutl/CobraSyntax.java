package dev.quoin.ctl.etcdutl;

import dev.quoin.ctl.CommandException;
import dev.quoin.gocompat.flags.CommandTree;
import dev.quoin.gocompat.flags.FlagSet;
import dev.quoin.gocompat.flags.FlagSet.Flag;
import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.GoNumbers;
import dev.quoin.gocompat.flags.ParsedLine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Reads a command line as etcd's {@code etcdutl} does, and writes it in the one form in which picocli means the same:
 * {@code COMMAND --option=value -- ARGUMENT}.
 */
final class CobraSyntax {
    private CobraSyntax() {}

    static String[] normalize(CommandSpec root, List<String> words) throws CommandException {
        Map<String, List<Flag>> commands = new LinkedHashMap<>();
        collect("", root, commands);
        CommandTree.Found found = new CommandTree(flags(root), commands).find(words);
        if (found.unknown() != null) {
            throw new CommandException(
                    "unknown command \"" + (found.name() + " " + found.unknown()).strip() + "\" for \"etcdutl\"");
        }
        List<String> line = new ArrayList<>();
        CommandSpec command = root;
        for (String name : found.name().isEmpty() ? new String[0] : found.name().split(" ", -1)) {
            line.add(name);
            command = Objects.requireNonNull(command.subcommands().get(name)).getCommandSpec();
        }
        try {
            ParsedLine parsed = ParsedLine.posix(new FlagSet(flags(command)), found.rest());
            for (Map.Entry<String, List<String>> given : parsed.values().entrySet()) {
                write(command.findOption(given.getKey()), given.getValue(), line);
            }
            // As in etcd, a command that takes no arguments ignores them.
            if (!command.positionalParameters().isEmpty()) {
                line.add("--");
                line.addAll(parsed.arguments());
            } else if (!parsed.arguments().isEmpty() && !(command.userObject() instanceof OfflineCommand)) {
                throw new CommandException(found.name() + " takes no arguments");
            }
        } catch (FlagValueException e) {
            throw new CommandException(String.valueOf(e.getMessage()), e);
        }
        return line.toArray(new String[0]);
    }

    private static void write(OptionSpec option, List<String> values, List<String> line) throws CommandException {
        String name = option.longestName();
        for (String value : option.isMultiValue() ? values : values.subList(values.size() - 1, values.size())) {
            if (option.arity().max() == 0) {
                if (value.equals("true")) {
                    line.add(name);
                }
            } else if (value.isEmpty()) {
                // An empty path stands for the default.
                line.addAll(option.type() == Path.class && !option.required() ? List.of() : List.of(name, ""));
            } else if (option.type() == long.class) {
                line.add(name + "=" + number(name, value));
            } else {
                line.add(name + "=" + value);
            }
        }
    }

    private static long number(String name, String value) throws CommandException {
        try {
            return GoNumbers.integer(value);
        } catch (FlagValueException e) {
            throw new CommandException(
                    "invalid argument \"" + value + "\" for \"" + name + "\" flag: not a whole number", e);
        }
    }

    private static void collect(String name, CommandSpec command, Map<String, List<Flag>> commands) {
        if (command.subcommands().isEmpty()) {
            commands.put(name, flags(command));
        }
        for (Map.Entry<String, CommandLine> child : command.subcommands().entrySet()) {
            collect((name + " " + child.getKey()).strip(), child.getValue().getCommandSpec(), commands);
        }
    }

    private static List<Flag> flags(CommandSpec command) {
        return command.options().stream()
                .map(option ->
                        new Flag(List.of(option.names()), option.typeInfo().isBoolean()))
                .toList();
    }
}
