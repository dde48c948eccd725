package dev.quoin.gocompat.flags;

import dev.quoin.gocompat.flags.FlagSet.Flag;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the command in a command line as spf13/cobra does: flags may stand before and between its words, and a unique
 * prefix stands for a word.
 *
 * @param globals the flags of all commands
 * @param commands the flags of each command, by its words with a space between them
 */
public record CommandTree(List<Flag> globals, Map<String, List<Flag>> commands) {

    /**
     * How far a command line names a command.
     *
     * @param name of a command, of a group, or empty
     * @param rest the line without the words of that name
     * @param unknown the word behind a group's name that is none of its commands, or null
     */
    public record Found(
            String name, List<String> rest, @Nullable String unknown) {}

    /** Cobra takes an unknown flag to have a value. Where that finds no command, it is taken as a switch. */
    public Found find(List<String> line) {
        Found found = search(line, true);
        if (commands.containsKey(found.name())) {
            return found;
        }
        Found lenient = search(line, false);
        return commands.containsKey(lenient.name()) ? lenient : found;
    }

    private Found search(List<String> line, boolean unknownFlagsHaveValues) {
        List<String> rest = new ArrayList<>(line);
        String name = "";
        while (!commands.containsKey(name)) {
            int at = firstWord(rest, new FlagSet(sharedFlags(name)), unknownFlagsHaveValues);
            if (at < 0) {
                break;
            }
            String word = rest.get(at);
            List<String> candidates = children(name).stream()
                    .filter(child -> child.startsWith(word))
                    .toList();
            if (!candidates.contains(word) && candidates.size() != 1) {
                return new Found(name, rest, word);
            }
            rest.remove(at);
            name = (name + " " + (candidates.contains(word) ? word : candidates.get(0))).strip();
        }
        return new Found(name, rest, null);
    }

    private static int firstWord(List<String> words, FlagSet known, boolean unknownFlagsHaveValues) {
        for (int i = 0; i < words.size() && !words.get(i).equals("--"); i++) {
            String word = words.get(i);
            if (!word.isEmpty() && !word.startsWith("-")) {
                return i;
            }
            if (ParsedLine.looksLikeFlag(word) && !word.contains("=")) {
                Flag flag = known.findWithAnyDashes(word);
                boolean wholeName = word.startsWith("--") || word.length() == 2;
                if (flag == null ? unknownFlagsHaveValues && wholeName : !flag.isSwitch()) {
                    i++;
                }
            }
        }
        return -1;
    }

    /** The global flags, and those that all commands of a group have. */
    private List<Flag> sharedFlags(String group) {
        List<Flag> shared = new ArrayList<>(globals);
        List<List<Flag>> members = commands.entrySet().stream()
                .filter(command -> command.getKey().startsWith(group + " "))
                .map(Map.Entry::getValue)
                .toList();
        if (members.size() > 1) {
            members.get(0).stream()
                    .filter(flag -> members.stream().allMatch(flags -> flags.contains(flag)))
                    .forEach(shared::add);
        }
        return shared;
    }

    /** The words that may follow a group's name, or that may come first where it is empty. */
    public List<String> children(String group) {
        String prefix = group.isEmpty() ? "" : group + " ";
        return commands.keySet().stream()
                .filter(command -> command.startsWith(prefix))
                .map(command -> command.substring(prefix.length()).split(" ", -1)[0])
                .distinct()
                .toList();
    }
}
