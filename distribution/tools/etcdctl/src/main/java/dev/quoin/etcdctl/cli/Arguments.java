package dev.quoin.etcdctl.cli;

import dev.quoin.gocompat.flags.FlagSet;
import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.GoDuration;
import dev.quoin.gocompat.flags.GoNumbers;
import dev.quoin.gocompat.flags.ParsedLine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A parsed command line. */
public final class Arguments {
    private final Map<String, Option> options = new HashMap<>();
    private final Map<String, List<String>> given = new LinkedHashMap<>();
    private final List<String> positional;
    private final int separator;

    Arguments(List<Option> known, ParsedLine line) {
        for (Option option : known) {
            options.put(option.name(), option);
            List<String> values = line.values().get(option.names().get(0));
            if (values != null) {
                given.put(option.name(), values);
            }
        }
        positional = line.arguments();
        separator = line.separator();
    }

    /** Parses by the grammar of the v3 commands. Options may stand anywhere before a {@code --}. */
    public static Arguments parse(List<Option> known, List<String> words) {
        try {
            return new Arguments(known, ParsedLine.posix(new FlagSet(Option.flags(known)), words));
        } catch (FlagValueException e) {
            throw usageError(e);
        }
    }

    static Exit usageError(FlagValueException refusal) {
        return Exit.error(Exit.ERROR, refusal.getMessage() + "; see --help");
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

    /** The values of all repetitions, split at commas. As in CSV, an element may stand in double quotes. */
    public List<String> list(String name) {
        return Stream.of(String.join(",", given.getOrDefault(name, List.of(text(name))))
                        .split(",", -1))
                .map(element -> element.strip().replaceAll("^\"|\"$", "").strip())
                .filter(element -> !element.isEmpty())
                .toList();
    }

    public boolean on(String name) {
        try {
            return GoNumbers.bool(text(name));
        } catch (FlagValueException e) {
            throw invalid(name, "expected true or false");
        }
    }

    public long number(String name) {
        try {
            return GoNumbers.integer(text(name));
        } catch (FlagValueException e) {
            throw invalid(name, "not a whole number");
        }
    }

    public Duration duration(String name) {
        try {
            return Duration.ofNanos(Math.max(0, GoDuration.parse(text(name)).toNanos()));
        } catch (FlagValueException e) {
            throw invalid(name, "not a duration such as 5s or 1m30s");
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
