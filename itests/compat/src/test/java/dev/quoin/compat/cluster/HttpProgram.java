package dev.quoin.compat.cluster;

import dev.quoin.itests.support.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A program that uses its language's standard HTTP client. Only Node's adds a header, to its GET of a v2 key. */
enum HttpProgram {
    NODE("node", file("client.cjs")),
    PYTHON("python3", file("client.py")),
    GO("go", "run", file("client.go")),
    JAVA(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-Djdk.net.hosts.file=" + file("hosts"),
            file("Client.java"));

    /** It leads to loopback in each of these programs. */
    static final String NAME = "store.test";

    @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
    private final List<String> command;

    HttpProgram(String... command) {
        this.command = List.of(command);
    }

    private static String file(String name) {
        return Path.of("src/test/resources/programs", name).toString();
    }

    /** Takes the method, the URL and the body of each request. Returns each status with its answer. */
    List<String> send(List<List<String>> requests) throws IOException {
        List<String> words = new ArrayList<>(List.of("env", "-u", "NODE_USE_ENV_PROXY"));
        words.addAll(command);
        requests.forEach(words::addAll);
        return Program.output(words.toArray())
                .lines()
                .filter(line -> line.matches("\\d{3} .*"))
                .toList();
    }
}
