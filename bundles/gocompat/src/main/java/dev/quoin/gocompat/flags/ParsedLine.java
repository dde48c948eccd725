package dev.quoin.gocompat.flags;

import dev.quoin.gocompat.flags.FlagSet.Flag;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The flags and arguments of a command line. In both grammars the word behind a flag that needs a value is that value,
 * whatever it looks like, and a switch never takes the next word.
 */
public final class ParsedLine {
    private static final Pattern NEGATIVE_NUMBER = Pattern.compile("-\\d+(\\.\\d+)?");

    private final Map<String, List<String>> values = new LinkedHashMap<>();
    private final List<String> arguments = new ArrayList<>();
    private int separator = -1;

    private ParsedLine() {}

    /** The grammar of spf13/pflag: {@code --name value}, {@code --name=value}, {@code -n value}, {@code -nvalue}, {@code -ab}. */
    public static ParsedLine posix(FlagSet flags, List<String> words) throws FlagValueException {
        ParsedLine line = new ParsedLine();
        for (Iterator<String> rest = words.iterator(); rest.hasNext(); ) {
            String word = rest.next();
            if (word.equals("--")) {
                line.separate(rest);
            } else if (!looksLikeFlag(word)) {
                line.arguments.add(word);
            } else if (word.startsWith("--")) {
                String name = word.split("=", 2)[0];
                Flag flag = flags.find(name);
                if (flag == null) {
                    throw new FlagValueException("unknown flag: " + name);
                }
                line.take(flag, word, rest);
            } else {
                line.takeLetters(flags, word, rest);
            }
        }
        return line;
    }

    /**
     * The grammar of urfave/cli. Behind the first argument only the command's own flags are flags, so that a value may begin
     * with a dash.
     *
     * @param all the command's own flags and the global ones
     * @param used how many arguments the command uses; behind them, global flags count again
     */
    public static ParsedLine goStyle(FlagSet all, FlagSet own, int used, List<String> words) throws FlagValueException {
        ParsedLine line = new ParsedLine();
        for (Iterator<String> rest = words.iterator(); rest.hasNext(); ) {
            String word = rest.next();
            int count = line.arguments.size();
            boolean valueExpected = count > 0 && count < used;
            Flag flag = (valueExpected ? own : all).findWithAnyDashes(word);
            if (word.equals("--") && (rest.hasNext() || !valueExpected)) {
                line.separate(rest);
            } else if (flag != null) {
                line.take(flag, word, rest);
            } else if (count == 0 && looksLikeFlag(word)) {
                throw new FlagValueException("flag provided but not defined: " + word.split("=", 2)[0]);
            } else {
                line.arguments.add(word);
            }
        }
        return line;
    }

    static boolean looksLikeFlag(String word) {
        return word.length() > 1
                && word.startsWith("-")
                && !NEGATIVE_NUMBER.matcher(word).matches();
    }

    private void separate(Iterator<String> rest) {
        separator = arguments.size();
        rest.forEachRemaining(arguments::add);
    }

    private void takeLetters(FlagSet flags, String word, Iterator<String> rest) throws FlagValueException {
        for (int i = 1; i < word.length(); i++) {
            String name = "-" + word.charAt(i);
            String tail = word.substring(i + 1);
            Flag flag = flags.find(name);
            if (flag == null) {
                throw new FlagValueException("unknown shorthand flag: '" + word.charAt(i) + "' in " + word);
            }
            if (tail.isEmpty() || (tail.length() > 1 && tail.startsWith("="))) {
                take(flag, name + tail, rest);
                return;
            }
            if (!flag.isSwitch()) {
                add(flag, tail);
                return;
            }
            add(flag, "true");
        }
    }

    private void take(Flag flag, String word, Iterator<String> rest) throws FlagValueException {
        int equals = word.indexOf('=');
        if (equals >= 0) {
            add(flag, word.substring(equals + 1));
        } else if (flag.isSwitch()) {
            add(flag, "true");
        } else if (rest.hasNext()) {
            add(flag, rest.next());
        } else {
            throw new FlagValueException("flag needs an argument: " + word);
        }
    }

    private void add(Flag flag, String value) throws FlagValueException {
        String name = flag.spellings().get(0);
        String normal;
        try {
            normal = flag.isSwitch() ? Boolean.toString(GoNumbers.bool(value)) : value;
        } catch (FlagValueException e) {
            throw new FlagValueException(
                    "invalid argument " + Quoted.text(value) + " for \"" + name + "\" flag: expected true or false");
        }
        values.computeIfAbsent(name, first -> new ArrayList<>()).add(normal);
    }

    /** The values of each flag that was given, by its first spelling. Those of a switch are {@code true} or {@code false}. */
    public Map<String, List<String>> values() {
        return values;
    }

    /** All words that are no flags, those behind {@code --} included. */
    public List<String> arguments() {
        return arguments;
    }

    /** How many arguments stood before {@code --}, or -1 without one. */
    public int separator() {
        return separator;
    }
}
