package dev.quoin.benchmark;

import dev.quoin.itests.support.Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What is compared.
 *
 * @param command what runs it
 * @param options what it takes besides the flags that both take
 * @param bundles the jars that are added to each member
 * @param earlierRequests how many requests of the {@link MixedLoad} a server answers when it has started
 */
record Subject(Server.Kind kind, List<String> command, List<String> options, List<Path> bundles, long earlierRequests) {

    /** The same, without earlier requests. */
    Subject unused() {
        return after(0);
    }

    /** The same, with so many earlier requests. */
    Subject after(long requests) {
        return new Subject(kind, command, options, bundles, requests);
    }

    /** The same with one more option. */
    Subject with(String option) {
        List<String> all = new ArrayList<>(options);
        all.add(option);
        return new Subject(kind, command, List.copyOf(all), bundles, earlierRequests);
    }

    /** The same, run by another program, which takes the command as its last arguments. */
    Subject under(List<String> runner) {
        List<String> whole = new ArrayList<>(runner);
        whole.addAll(command);
        return new Subject(kind, List.copyOf(whole), options, bundles, earlierRequests);
    }

    /** One of its tools. Before 3.5, {@code etcdctl} had the commands of {@code etcdutl}. */
    Path program(String name) {
        Path file = Path.of(command.getFirst()).resolveSibling(name);
        return name.equals("etcdutl") && !Files.exists(file) ? program("etcdctl") : file;
    }

    /** A command bound to processors. */
    static List<String> taskset(String cpus, List<String> command) {
        return Stream.concat(Stream.of("taskset", "-c", cpus), command.stream()).toList();
    }
}
