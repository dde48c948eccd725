package dev.quoin.gocompat.flags;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads arguments as Go's flag package does: one dash or two, {@code =} or a following argument for the value, booleans
 * only bare or with {@code =}; {@code --} or the first argument without a dash ends the flags.
 */
public final class FlagScanner {
    private final List<String> arguments;
    private int next;
    private String[] flag = {};

    public FlagScanner(List<String> arguments) {
        this.arguments = arguments;
    }

    /** The name of the next flag, or null at the end of the flags. */
    public @Nullable String nextName() throws FlagValueException {
        String argument = next < arguments.size() ? arguments.get(next) : "";
        if (argument.length() < 2 || argument.charAt(0) != '-') {
            return null;
        }
        next++;
        if (argument.equals("--")) {
            return null;
        }
        flag = argument.substring(argument.startsWith("--") ? 2 : 1).split("=", 2);
        if (flag[0].isEmpty() || flag[0].startsWith("-")) {
            throw new FlagValueException("bad flag syntax: " + argument);
        }
        return flag[0];
    }

    /** Takes the value of the flag that was read last. */
    public String value(boolean isBoolean) throws FlagValueException {
        if (flag.length == 2) {
            return flag[1];
        }
        if (!isBoolean && next == arguments.size()) {
            throw new FlagValueException("flag needs an argument: -" + flag[0]);
        }
        return isBoolean ? "true" : arguments.get(next++);
    }

    /** The arguments that were not read. */
    public List<String> rest() {
        return arguments.subList(next, arguments.size());
    }
}
