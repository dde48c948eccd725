package dev.quoin.compat.shipped;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.quoin.compat.shipped.Row.Kind;
import dev.quoin.itests.support.TestJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Runs the rows of {@code src/test/resources/shipped} in the unpacked tarball and in a trimmed distribution, and checks that they
 * leave out no command. {@code -Dshipped=REGEX} chooses among the tests, which have names such as {@code trimmed/archive}.
 */
@Tag("ci")
class ShippedProgramsTest {
    private static final Pattern CHOSEN = Pattern.compile(System.getProperty("shipped", ""));

    /** The rows that make the class caches, with which all the others run. */
    private static final String FIRST = "share-classes";

    @TempDir
    static Path directory;

    @TestFactory
    @Execution(ExecutionMode.CONCURRENT)
    Stream<DynamicTest> everyCommandWorksAndAnswersAMistakeWithASentence() throws IOException {
        Installation whole = Installation.unpack();
        List<Installation> both = List.of(whole, whole.trim());
        List<DynamicTest> tests = new ArrayList<>();
        both.parallelStream()
                .forEach(installation ->
                        assertThatCode(() -> run(installation, FIRST)).doesNotThrowAnyException());
        for (Installation installation : both) {
            for (String name : names()) {
                if (!name.equals(FIRST)) {
                    tests.add(dynamicTest(installation + "/" + name, () -> run(installation, name)));
                }
            }
        }
        tests.add(dynamicTest("whole/help", () -> checkThatEveryCommandHasItsRows(whole)));
        return tests.stream()
                .filter(test -> CHOSEN.matcher(test.getDisplayName()).find());
    }

    private static void run(Installation installation, String name) throws IOException {
        Path place = directory.resolve(installation + "-" + name);
        try (Terminal terminal = new Terminal(installation, place)) {
            TestJar.bundle("com.example.hello", "1.0.0")
                    .write(terminal.directory().resolve("hello.jar"));
            List<String> faults = terminal.run(Row.read(Row.DIRECTORY.resolve(name + ".txt")));
            assertThat(faults)
                    .withFailMessage(() -> installation + "/" + name + ":\n" + String.join("\n", faults))
                    .isEmpty();
        }
    }

    /** The trimmed distribution runs the same rows, for the programs that it has. */
    private static void checkThatEveryCommandHasItsRows(Installation whole) throws IOException {
        List<String> commands = new ArrayList<>();
        for (String program : whole.programs()) {
            commands.addAll(Help.commands(whole, program));
        }
        assertThat(commands)
                .as("a command from each form of help")
                .contains("etcd grpc-proxy start", "etcdctl lease grant", "ETCDCTL_API=2 etcdctl ls")
                .contains("etcdhelper get", "etcdutl check v2store", "quoin bundle update");

        Set<String> runRightly = new HashSet<>();
        Set<String> runWrongly = new HashSet<>();
        for (String name : names()) {
            for (Row row : Row.read(Row.DIRECTORY.resolve(name + ".txt"))) {
                if (row.kind() != Kind.PREPARATION && row.kind() != Kind.STOP) {
                    commands.stream()
                            .filter(row::runs)
                            .max(Comparator.comparingInt(String::length))
                            .ifPresent((row.kind() == Kind.MISTAKE ? runWrongly : runRightly)::add);
                }
            }
        }
        assertThat(commands.stream().filter(command -> !runRightly.contains(command) || !runWrongly.contains(command)))
                .as("commands that lack a right run or a mistake in " + Row.DIRECTORY)
                .isEmpty();
    }

    private static List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(Row.DIRECTORY)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".txt"))
                    .map(name -> name.substring(0, name.length() - ".txt".length()))
                    .sorted()
                    .toList();
        }
    }
}
