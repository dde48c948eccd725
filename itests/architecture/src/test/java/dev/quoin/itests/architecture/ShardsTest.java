package dev.quoin.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps {@code itests/shards} complete: a long test that no shard names would never run. */
final class ShardsTest {
    private static final Pattern LONG = Pattern.compile("@Tag\\((value = )?\"long\"\\)");
    private static final String HEADING =
            "[a-z][a-z0-9-]* ([1-9]|10)( (peers|kubernetes|containers|clouds|npm|wine|gradle|lintian))*";
    private static final String RUN = "  [\\w./,-]+ (long|all) [\\w#*+,!]+( (-D\\S+|etcd=3\\.\\d))*";

    /** One of the classes of a line. Its classes and methods are regular expressions. */
    private record Choice(List<String> modules, String classes, String methods) {
        boolean names(Path source) {
            return InternalUses.className(source).matches(classes)
                    && modules.stream()
                            .anyMatch(module -> source.startsWith(BuiltBundle.ROOT.resolve(module + "/src")));
        }
    }

    private final List<String> lines = Files.readAllLines(BuiltBundle.ROOT.resolve("itests/shards")).stream()
            .filter(line -> !line.isEmpty() && !line.startsWith("#"))
            .toList();

    ShardsTest() throws IOException {}

    @Test
    void eachShardHasItsOwnNameAndAtMostTenMinutes() {
        assertThat(lines).isNotEmpty().allMatch(line -> line.matches(HEADING) || line.matches(RUN));
        assertThat(lines.stream().filter(line -> line.matches(HEADING)).map(line -> line.split(" ", -1)[0]))
                .doesNotHaveDuplicates();
    }

    /** {@code itests/verify} goes by a shard's first module to keep two runs out of one module. */
    @Test
    void theModulesThatRunBesideOthersShareNoShard() {
        for (String shard : String.join("\n", lines).split("\n(?! )", -1)) {
            assertThat(shard.lines()
                            .skip(1)
                            .map(line -> line.strip().split(" ", -1)[0])
                            .map(modules -> modules.matches("itests/(compat|kubernetes)") ? modules : "other")
                            .distinct())
                    .as(shard)
                    .hasSize(1);
        }
    }

    @Test
    void everyClassOfAShardExists() throws IOException {
        List<Path> sources = SourceFile.paths("test", _ -> true);
        assertThat(choices()).allMatch(choice -> sources.stream().anyMatch(choice::names));
    }

    @Test
    void everyMethodOfAShardExists() throws IOException {
        for (Choice choice : choices()) {
            if (!choice.methods().equals(".*")) {
                List<String> tests =
                        SourceFile.all("test", path -> choice.names(BuiltBundle.ROOT.resolve(path))).stream()
                                .flatMap(source -> source.functions().stream())
                                .filter(SourceFile.Function::isTest)
                                .map(SourceFile.Function::name)
                                .toList();
                assertThat(choice.methods().split("[|]", -1))
                        .as("the methods of " + choice.classes())
                        .allMatch(method -> tests.stream().anyMatch(test -> test.matches(method)));
            }
        }
    }

    @Test
    void everyLongTestIsInAShard() throws IOException {
        List<Choice> choices = choices();
        List<String> missing = new ArrayList<>();
        Set<Path> withLongTests = withLongTests();
        for (SourceFile source :
                SourceFile.all("test", path -> withLongTests.contains(BuiltBundle.ROOT.resolve(path)))) {
            List<Choice> naming = choices.stream()
                    .filter(choice -> choice.names(source.path()))
                    .toList();
            if (naming.isEmpty()) {
                missing.add(source.name());
                continue;
            }
            source.functions().stream()
                    .filter(test ->
                            test.isTest() && LONG.matcher(test.modifiers()).find())
                    .filter(test ->
                            naming.stream().noneMatch(choice -> test.name().matches(choice.methods())))
                    .forEach(test -> missing.add(source.name() + "#" + test.name()));
        }
        assertThat(missing).as("long tests that itests/shards does not name").isEmpty();
    }

    /** The sources that have the tag, or inherit it from a contract suite. */
    private static Set<Path> withLongTests() throws IOException {
        Pattern inheriting = Pattern.compile(containing("main", LONG)
                .map(InternalUses::className)
                .collect(Collectors.joining("|", LONG.pattern() + "|extends (", ")\\b[^\\w]* \\{")));
        return containing("test", inheriting).collect(Collectors.toSet());
    }

    private static Stream<Path> containing(String part, Pattern pattern) throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path path : SourceFile.paths(part, _ -> true)) {
            if (pattern.matcher(Files.readString(path)).find()) {
                found.add(path);
            }
        }
        return found.stream();
    }

    private List<Choice> choices() {
        List<Choice> choices = new ArrayList<>();
        for (String line : lines) {
            if (line.matches(RUN)) {
                String[] words = line.strip().split(" ", -1);
                List<String> modules = List.of(words[0].split(",", -1));
                // An exclusion is for an inherited test that does not apply to the class.
                Stream.of(words[2].split(",", -1))
                        .filter(test -> !test.startsWith("!"))
                        .map(test -> test.replace("*", ".*").replace('+', '|').split("#", 2))
                        .forEach(parts ->
                                choices.add(new Choice(modules, parts[0], parts.length == 1 ? ".*" : parts[1])));
            }
        }
        return choices;
    }
}
