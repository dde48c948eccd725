package dev.quoin.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Keeps the table of libraries' internals in {@code library-internals.md} true, because it says what an upgrade can break. */
final class LibraryInternalsTest {
    private static final String PAGE = "itests/architecture/library-internals.md";
    private static final Pattern PRODUCT = Pattern.compile("(bundles/|distribution/(?!examples/)).*(?<!-info)\\.java");
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");

    /** This class opens a private method of Quoin's own, which no upgrade of a library can break. */
    private static final String OWN_REFLECTION = "runtime/Installation.java";

    private static final Map<Path, Set<String>> USES = new TreeMap<>();
    private static final List<Row> ROWS = new ArrayList<>();

    private record Row(Path source, List<String> uses, List<String> tests) {}

    @BeforeAll
    static void readTheClassesAndTheTable() throws IOException {
        InternalUses internals = new InternalUses();
        for (Path source : SourceFile.paths("main", PRODUCT.asMatchPredicate())) {
            Set<String> uses = internals.of(source);
            if (source.endsWith(OWN_REFLECTION)) {
                uses.remove("setAccessible");
            }
            USES.put(source, uses);
        }
        Files.readAllLines(BuiltBundle.ROOT.resolve(PAGE)).stream()
                .filter(line -> line.startsWith("| ") && !line.startsWith("| class |"))
                .forEach(line -> ROWS.add(row(line)));
    }

    @Test
    void everyUseIsListed() {
        Map<Path, Set<String>> unlisted = new TreeMap<>();
        USES.forEach((source, uses) -> unlisted.put(source, new TreeSet<>(uses)));
        ROWS.forEach(row -> row.uses().forEach(unlisted.get(row.source())::remove));
        unlisted.values().removeIf(Set::isEmpty);

        assertThat(unlisted).as("use the public API, or list these in %s", PAGE).isEmpty();
    }

    @Test
    void everyListedUseStillExists() throws IOException {
        List<String> stale = new ArrayList<>();
        for (Row row : ROWS) {
            String text = Files.readString(row.source());
            for (String use : row.uses()) {
                // The target of reflection appears only at the end of a string.
                Pattern inString = Pattern.compile("[\".$]" + Pattern.quote(use) + "\"");
                if (!USES.get(row.source()).contains(use)
                        && !inString.matcher(text).find()) {
                    stale.add(use + " in " + row.source().getFileName());
                }
            }
        }
        assertThat(stale).as("remove these from %s", PAGE).isEmpty();
    }

    @Test
    void everyNamedTestExists() throws IOException {
        List<String> named = ROWS.stream().flatMap(row -> row.tests().stream()).toList();
        assertThat(SourceFile.missingTests(named, test -> true))
                .as("%s names tests that do not exist", PAGE)
                .isEmpty();
    }

    private static Row row(String line) {
        String[] cells = line.substring(1, line.lastIndexOf('|')).split("\\|", -1);
        assertThat(cells).as("the cells of %s", line).hasSize(4).noneMatch(String::isBlank);
        String file = cells[0].strip().replace("`", "") + ".java";
        List<Path> sources =
                USES.keySet().stream().filter(source -> source.endsWith(file)).toList();
        assertThat(sources)
                .as("%s lists %s, which must match one source file", PAGE, file)
                .hasSize(1);
        assertThat(code(cells[3])).as("the tests in %s", line).isNotEmpty();
        return new Row(sources.get(0), code(cells[1]), code(cells[3]));
    }

    private static List<String> code(String cell) {
        return CODE.matcher(cell).results().map(name -> name.group(1)).toList();
    }
}
