package dev.quoin.benchmark;

import java.util.ArrayList;
import java.util.List;

/**
 * What is compared.
 *
 * @param command what runs it
 * @param options what it takes besides the flags that both take
 * @param port the first of its ports
 */
record Subject(String name, List<String> command, List<String> options, int port) {

    /** The same with one more option. */
    Subject with(String option) {
        List<String> all = new ArrayList<>(options);
        all.add(option);
        return new Subject(name, command, List.copyOf(all), port);
    }

    /** The same, run by another program, which takes the command as its last arguments. */
    Subject under(List<String> runner) {
        List<String> whole = new ArrayList<>(runner);
        whole.addAll(command);
        return new Subject(name, List.copyOf(whole), options, port);
    }
}
