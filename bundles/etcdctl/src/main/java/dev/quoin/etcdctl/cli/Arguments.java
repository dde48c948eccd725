package dev.quoin.etcdctl.cli;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** A parsed command line. */
public final class Arguments {
    private final Map<String, Option> options = new HashMap<>();
    private final Map<String, List<String>> given = new LinkedHashMap<>();
    private final List<String> positional = new ArrayList<>();
    private int separator = -1;

    private Arguments() {}

    /** Parses with picocli. Options may stand anywhere before a {@code --}. */
    public static Arguments parse(List<Option> known, List<String> words) {
        Arguments parsed = new Arguments();
        int dashes = words.indexOf("--");
        ParseResult result;
        try {
            result = parser("etcdctl", known)
                    .parseArgs(
                            words.subList(0, dashes < 0 ? words.size() : dashes).toArray(new String[0]));
        } catch (ParameterException e) {
            throw e.getCause() instanceof Exit exit ? exit : Exit.error(Exit.ERROR, e.getMessage() + "; see --help");
        }
        for (Option option : known) {
            parsed.options.put(option.name(), option);
            OptionSpec matched = result.matchedOption(option.names().get(0));
            if (matched != null) {
                List<String> values = matched.stringValues();
                parsed.given.put(
                        option.name(), option.isSwitch() && values.isEmpty() ? List.of("true") : List.copyOf(values));
            }
        }
        parsed.positional.addAll(result.matchedPositionalValue(0, List.<String>of()));
        if (dashes >= 0) {
            parsed.separator = parsed.positional.size();
            parsed.positional.addAll(words.subList(dashes + 1, words.size()));
        }
        return parsed;
    }

    static CommandLine parser(String name, List<Option> known) {
        CommandSpec spec = CommandSpec.create().name(name).interpolateVariables(false);
        known.forEach(option -> spec.addOption(option.spec()));
        spec.addPositional(PositionalParamSpec.builder()
                .index("0..*")
                .type(List.class)
                .auxiliaryTypes(String.class)
                .hidden(true)
                .build());
        return new CommandLine(spec)
                .setExpandAtFiles(false)
                .setOverwrittenOptionsAllowed(true)
                .setAllowOptionsAsOptionParameters(true);
    }

    /** All arguments that are no options, those behind {@code --} included. */
    public List<String> positional() {
        return positional;
    }

    /** How many of them stood before {@code --}, or -1 without one. */
    public int separator() {
        return separator;
    }

    public String get(int index) {
        return positional.get(index);
    }

    public int count() {
        return positional.size();
    }

    public boolean has(String name) {
        return given.containsKey(name);
    }

    /** Gives an option its value, as from an environment variable. */
    public void set(String name, String value) {
        given.put(name, List.of(value));
    }

    /** The last value given, or the default. */
    public String text(String name) {
        List<String> values = given.get(name);
        return values == null
                ? Objects.requireNonNull(options.get(name), name).fallback()
                : values.get(values.size() - 1);
    }

    /** The values of all repetitions, split at commas. */
    public List<String> list(String name) {
        return Stream.of(String.join(",", given.getOrDefault(name, List.of(text(name))))
                        .split(",", -1))
                .map(String::strip)
                .filter(element -> !element.isEmpty())
                .toList();
    }

    public boolean on(String name) {
        return Option.bool(text(name));
    }

    public long number(String name) {
        try {
            return Long.decode(text(name));
        } catch (NumberFormatException e) {
            throw invalid(name, "not a whole number");
        }
    }

    public Duration duration(String name) {
        try {
            return GoText.duration(text(name));
        } catch (IllegalArgumentException e) {
            throw invalid(name, String.valueOf(e.getMessage()));
        }
    }

    /** Null where the option is empty. */
    public @Nullable Path path(String name) {
        return text(name).isEmpty() ? null : Path.of(text(name));
    }

    /** These options as they were given, to pass them on to another program. */
    public List<String> repeat(List<Option> some) {
        return some.stream()
                .map(Option::name)
                .filter(this::has)
                .map(name -> "--" + name + "=" + text(name))
                .toList();
    }

    private Exit invalid(String name, String why) {
        return Exit.error(
                Exit.ERROR, "invalid argument " + GoText.quote(text(name)) + " for \"--" + name + "\" flag: " + why);
    }
}
