package dev.quoin.etcdctl.cli;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A row of a command table.
 *
 * @param name one word, or a group and a word, such as {@code lease grant}
 * @param synopsis its arguments; those in brackets are optional, and {@code ...} stands for any number
 * @param <C> what its action works with
 */
public record Command<C>(String name, String synopsis, String help, Consumer<C> action, List<Option> options) {

    public Command(String name, String synopsis, String help, Consumer<C> action, Option... options) {
        this(name, synopsis, help, action, List.of(options));
    }

    /** How many arguments the synopsis names. */
    int namedArguments() {
        return (int) Stream.of(synopsis.split(" ", -1))
                .filter(word -> !word.isEmpty() && !word.equals("[...]"))
                .count();
    }

    /** Whether the synopsis allows this many arguments. */
    public boolean takes(int count) {
        List<String> words = synopsis.isEmpty() ? List.of() : List.of(synopsis.split(" "));
        long required = words.stream().filter(word -> !word.startsWith("[")).count();
        return count >= required && (count <= words.size() || synopsis.contains("..."));
    }
}
