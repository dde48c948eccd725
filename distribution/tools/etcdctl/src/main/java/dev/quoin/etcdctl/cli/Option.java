package dev.quoin.etcdctl.cli;

import dev.quoin.gocompat.flags.FlagSet;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.OptionSpec;

/**
 * An option of a command.
 *
 * @param names its spellings; the first is the long one that it is asked for by
 * @param fallback its default
 */
public record Option(List<String> names, boolean isSwitch, String fallback, String help) {

    /** A switch. Names are separated by commas and have no dashes, such as {@code interactive,i}. */
    public static Option flag(String names, String help) {
        return new Option(spellings(names), true, "false", help);
    }

    /** A switch that is on unless {@code =false} is given. */
    public static Option flagOn(String names, String help) {
        return new Option(spellings(names), true, "true", help);
    }

    public static Option value(String names, String fallback, String help) {
        return new Option(spellings(names), false, fallback, help);
    }

    private static List<String> spellings(String names) {
        List<String> all = new ArrayList<>();
        for (String name : names.split(",", -1)) {
            all.add((name.length() == 1 ? "-" : "--") + name);
        }
        return all;
    }

    public String name() {
        return names.get(0).substring(names.get(0).startsWith("--") ? 2 : 1);
    }

    public Option withDefault(String other) {
        return new Option(names, isSwitch, other, help);
    }

    /** The help text, with the default. */
    public String description() {
        return help + (fallback.matches("|0|false") ? "" : " Default: " + fallback + ".");
    }

    OptionSpec spec() {
        OptionSpec.Builder spec =
                OptionSpec.builder(names.toArray(new String[0])).description(description());
        if (isSwitch) {
            spec.type(boolean.class);
        } else {
            spec.type(String.class).paramLabel("VALUE");
        }
        return spec.build();
    }

    static List<FlagSet.Flag> flags(List<Option> options) {
        return options.stream()
                .map(option -> new FlagSet.Flag(option.names, option.isSwitch))
                .toList();
    }
}
