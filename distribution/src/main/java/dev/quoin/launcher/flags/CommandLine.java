package dev.quoin.launcher.flags;

import dev.quoin.gocompat.flags.FlagScanner;
import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.Quoted;
import dev.quoin.launcher.flags.Refusal.Form;
import dev.quoin.settings.flags.Flag;
import dev.quoin.settings.flags.Kind;
import dev.quoin.settings.flags.Settings;
import java.util.ArrayList;
import java.util.List;

/** Reads the flags of a command line into settings. */
final class CommandLine {
    private final Settings settings;
    private final List<String> ignored = new ArrayList<>();
    private final List<String> positional = new ArrayList<>();
    private boolean helpAsked;

    CommandLine(Settings settings) {
        this.settings = settings;
    }

    boolean isHelpAsked() {
        return helpAsked;
    }

    /** Flags that are no longer supported. */
    List<String> ignored() {
        return ignored;
    }

    /** What follows the flags. */
    List<String> positional() {
        return positional;
    }

    /** Reads until the end, or until help is asked for. */
    void parse(List<String> arguments) throws Refusal {
        FlagScanner scanner = new FlagScanner(arguments);
        try {
            for (String name = scanner.nextName(); name != null; name = scanner.nextName()) {
                Flag flag = settings.table().find(name);
                if (flag != null) {
                    give(flag, scanner.value(flag.kind().isBoolean()));
                } else if (name.equals("help") || name.equals("h")) {
                    helpAsked = true;
                    break;
                } else {
                    throw new Refusal(Form.USAGE, "flag provided but not defined: -" + name + RenamedFlags.hint(name));
                }
            }
        } catch (FlagValueException e) {
            throw new Refusal(Form.USAGE, String.valueOf(e.getMessage()));
        }
        positional.addAll(scanner.rest());
    }

    private void give(Flag flag, String value) throws Refusal {
        if (flag.kind() == Kind.BOOLS) {
            ignored.add(flag.name());
            return;
        }
        try {
            settings.give(flag, value);
        } catch (FlagValueException e) {
            String what = flag.kind().isBoolean()
                    ? "invalid boolean value %s for -%s: %s"
                    : "invalid value %s for flag -%s: %s";
            throw new Refusal(Form.USAGE, String.format(what, Quoted.text(value), flag.name(), e.getMessage()));
        }
    }
}
