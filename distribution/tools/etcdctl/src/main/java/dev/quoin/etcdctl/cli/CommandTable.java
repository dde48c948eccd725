package dev.quoin.etcdctl.cli;

import dev.quoin.gocompat.flags.CommandTree;
import dev.quoin.gocompat.flags.FlagSet;
import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.ParsedLine;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Finds the command in a command line, parses its options, and prints help. */
public record CommandTable<C>(Grammar grammar, List<Option> globals, List<Command<C>> commands) {
    private static final Option HELP = Option.flag("help,h", "Print help.");
    private static final Option VERSION = Option.flag("version,v", "Print the version.");

    /** etcd's two tools are built on different libraries. */
    public enum Grammar {
        V3,
        V2
    }

    /** A command, and the command line without its name. */
    public record Match<C>(Command<C> command, Arguments arguments) {}

    /**
     * Parses a command line.
     *
     * @param unknown the error for a word that is no command
     * @return null where help or the version was printed instead
     */
    public @Nullable Match<C> match(List<String> line, Terminal terminal, Function<String, Exit> unknown) {
        CommandTree.Found found = tree().find(line);
        boolean help = found.name().equals("help");
        if (help) {
            found = tree().find(found.rest());
        }
        if (found.unknown() != null && !(help && found.name().isEmpty())) {
            throw unknown.apply((found.name() + " " + found.unknown()).strip());
        }
        Command<C> command = find(found.name());
        Arguments arguments = parse(command, found.rest());
        if (grammar == Grammar.V2 && arguments.on("version")) {
            terminal.println("etcdctl version: " + terminal.version() + "\nAPI version: 2");
            return null;
        }
        if (help || command == null || arguments.on("help")) {
            terminal.write(Utf8.bytes(help(found.name().equals("help") ? "" : found.name(), command)));
            return null;
        }
        return new Match<>(command, arguments);
    }

    /** The commands, and {@code help}. */
    public CommandTree tree() {
        Map<String, List<FlagSet.Flag>> flags = new LinkedHashMap<>();
        commands.forEach(command -> flags.put(command.name(), Option.flags(command.options())));
        flags.put("help", List.of());
        return new CommandTree(Option.flags(options(null)), flags);
    }

    /** Parses the words around a command's name. */
    public Arguments parse(@Nullable Command<C> command, List<String> words) {
        List<Option> all = options(command);
        if (grammar == Grammar.V3) {
            return Arguments.parse(all, words);
        }
        List<Option> own = new ArrayList<>(command == null ? List.of() : command.options());
        own.add(HELP);
        try {
            return new Arguments(
                    all,
                    ParsedLine.goStyle(
                            new FlagSet(Option.flags(all)),
                            new FlagSet(Option.flags(own)),
                            command == null ? 0 : command.namedArguments(),
                            words));
        } catch (FlagValueException e) {
            throw Arguments.usageError(e);
        }
    }

    public @Nullable Command<C> find(String name) {
        for (Command<C> command : commands) {
            if (command.name().equals(name)) {
                return command;
            }
        }
        return null;
    }

    List<Option> options(@Nullable Command<C> command) {
        List<Option> all = new ArrayList<>(command == null ? List.of() : command.options());
        all.addAll(globals);
        all.add(HELP);
        if (grammar == Grammar.V2) {
            all.add(VERSION);
        }
        return all;
    }

    private String help(String name, @Nullable Command<C> command) {
        StringBuilder text = new StringBuilder("Usage: etcdctl [options] ");
        if (command != null) {
            text.append(name + " " + command.synopsis() + "\n\n" + command.help() + "\n");
        } else {
            text.append((name + " COMMAND").strip() + "\n\nCommands:\n");
            commands.stream()
                    .filter(row -> name.isEmpty() || row.name().startsWith(name + " "))
                    .forEach(row -> text.append("  %-24s%s\n".formatted(row.name(), row.help())));
        }
        if (command != null && !command.options().isEmpty()) {
            text.append("\nOptions:\n").append(describe(command.options()));
        }
        return text.append("\nGlobal options:\n")
                .append(describe(options(null)))
                .toString();
    }

    private static String describe(List<Option> options) {
        CommandSpec spec = CommandSpec.create().interpolateVariables(false);
        options.forEach(option -> spec.addOption(option.spec()));
        return new CommandLine(spec)
                .setUsageHelpWidth(110)
                .setUsageHelpLongOptionsMaxWidth(40)
                .getHelp()
                .optionList();
    }
}
