package dev.quoin.etcdctl.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds the command in a command line, and prints help. Only that command's options are handed to the parser. */
public record CommandTable<C>(List<Option> globals, List<Command<C>> commands) {

    /** A command, and the command line without its name. */
    public record Match<C>(Command<C> command, Arguments arguments) {}

    /**
     * As in etcdctl, a unique prefix stands for a command's name.
     *
     * @param unknown the error for a word that is no command
     * @return null where help was printed instead
     */
    public @Nullable Match<C> match(List<String> line, Terminal terminal, Function<String, Exit> unknown) {
        List<String> rest = new ArrayList<>(line);
        boolean help = rest.subList(0, rest.contains("--") ? rest.indexOf("--") : rest.size())
                .removeIf(word -> word.equals("-h") || word.equals("--help"));
        String name = "";
        for (int at = nextWord(rest); at >= 0 && find(name) == null; at = nextWord(rest)) {
            String word = rest.remove(at);
            if (name.isEmpty() && word.equals("help")) {
                help = true;
                continue;
            }
            List<String> candidates = children(name).stream()
                    .filter(child -> child.startsWith(word))
                    .toList();
            if (!candidates.contains(word) && (candidates.size() != 1 || word.isEmpty())) {
                throw unknown.apply((name + " " + word).strip());
            }
            name = (name + " " + (candidates.contains(word) ? word : candidates.get(0))).strip();
        }
        Command<C> command = find(name);
        if (help || command == null) {
            terminal.write(Utf8.bytes(help(name, command)));
            return null;
        }
        return new Match<>(command, Arguments.parse(options(command), rest));
    }

    /** The index of the first word that is neither an option nor a global option's value, or -1. */
    int nextWord(List<String> words) {
        for (int i = 0; i < words.size() && !words.get(i).equals("--"); i++) {
            String word = words.get(i);
            if (!word.startsWith("-")) {
                return i;
            }
            for (Option option : globals) {
                if (!option.isSwitch() && option.names().contains(word)) {
                    i++;
                }
            }
        }
        return -1;
    }

    public @Nullable Command<C> find(String name) {
        for (Command<C> command : commands) {
            if (command.name().equals(name)) {
                return command;
            }
        }
        return null;
    }

    /** The words that may follow a group's name, or that may come first where it is empty. */
    List<String> children(String group) {
        String prefix = group.isEmpty() ? "" : group + " ";
        return commands.stream()
                .filter(command -> command.name().startsWith(prefix))
                .map(command -> command.name().substring(prefix.length()).split(" ", -1)[0])
                .distinct()
                .toList();
    }

    List<Option> options(@Nullable Command<C> command) {
        List<Option> all = new ArrayList<>(command == null ? List.of() : command.options());
        all.addAll(globals);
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
        return text.append("\nGlobal options:\n").append(describe(globals)).toString();
    }

    private static String describe(List<Option> options) {
        return Arguments.parser("etcdctl", options)
                .setUsageHelpWidth(110)
                .setUsageHelpLongOptionsMaxWidth(40)
                .getHelp()
                .optionList();
    }
}
