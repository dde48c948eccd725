package dev.quoin.itests.support;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;

/** Writes a command of one of etcd's tools with its options in random forms and places. */
public final class RandomCommandLine {
    private static final Pattern HELP_LINE =
            Pattern.compile("(?m)^ +(?:(-\\w), )?(--[\\w-]+)(\\[=\\w+]|=\\S+| (?:string|u?int|duration)\\b|)");

    /**
     * An option, as the real tool's help has it.
     *
     * @param type {@code switch}, {@code number}, {@code duration} or {@code text}
     */
    public record Option(List<String> names, String type) {
        public String name() {
            return names.get(0).replaceFirst("--?", "");
        }
    }

    private final Random random;
    private final List<List<String>> groups = new ArrayList<>();
    private final List<String> command;

    public RandomCommandLine(Random random, List<String> command, List<String> arguments) {
        this.random = random;
        this.command = command;
        command.forEach(word -> groups.add(List.of(word)));
        arguments.forEach(word -> groups.add(List.of(word)));
    }

    /** The options in the help of a cobra command, without {@code --help}. */
    public static List<Option> options(String help) {
        return HELP_LINE
                .matcher(help)
                .results()
                .filter(line -> !line.group(2).equals("--help"))
                .map(line -> new Option(
                        line.group(1) == null ? List.of(line.group(2)) : List.of(line.group(2), line.group(1)),
                        type(line.group(3))))
                .distinct()
                .toList();
    }

    private static String type(String shown) {
        if (shown.isEmpty() || shown.startsWith("[")) {
            return "switch";
        }
        return shown.matches("=\\d+| u?int") ? "number" : shown.matches("=\\d+s| duration") ? "duration" : "text";
    }

    /** A value of the option's type. Texts look like options and commands. */
    public static String value(Random random, Option option) {
        return switch (option.type()) {
            case "switch" -> pick(random, "true", "true", "true", "1", "T", "false", "0", "False");
            case "number" -> pick(random, "7", "0x1F", "0b11", "0o17", "017", "1_0");
            case "duration" -> pick(random, "1m", "+30s", ".5m", "1m30s", "40000000us");
            default -> pick(random, "plain", "-h", "--help", "--prefix", "-w", "-x y", "version", "a=b", "@a", "'q'");
        };
    }

    public static String pick(Random random, String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /** Puts an option anywhere. Before the end of the command's name, cobra takes a switch only with its value. */
    public void add(Option option, String value) {
        int at = random.nextInt(groups.size() + 1);
        String name = option.names().get(random.nextInt(option.names().size()));
        List<String> words = List.of(name + "=" + value);
        if (option.type().equals("switch")) {
            if (value.equals("true") && at > groups.indexOf(List.of(command.get(command.size() - 1)))) {
                words = List.of(name);
            }
        } else if (random.nextBoolean()) {
            words = List.of(name, value);
        } else if (name.length() == 2 && random.nextBoolean()) {
            words = List.of(name + value);
        }
        groups.add(at, words);
    }

    public List<String> words() {
        return groups.stream().flatMap(List::stream).toList();
    }
}
