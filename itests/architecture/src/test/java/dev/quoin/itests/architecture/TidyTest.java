package dev.quoin.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How sources and READMEs look. */
final class TidyTest {
    private static final int FUNCTION_LINES_MAX = 70;
    private static final int FILE_LINES_MAX = 400;
    private static final int TEST_LINES_MAX = 600;
    private static final int COMPONENT_LINES_MAX = 100;
    private static final List<String> HEADINGS =
            List.of("## Purpose", "## Contract", "## How it works", "## Configuration", "## Tests");
    private static final Pattern LATER = Pattern.compile("\\b(TODO|FIXME|XXX)\\b");
    private static final Pattern COMPONENT = Pattern.compile("^@Component\\b", Pattern.MULTILINE);

    static List<BuiltBundle> bundles() throws IOException {
        return BuiltBundle.all();
    }

    /** Sizes are advice: what exceeds them is printed, and fails no build. */
    @AfterAll
    static void warnOfLargeParts() throws IOException {
        TreeSet<String> large = new TreeSet<>();
        for (String part : List.of("main", "test")) {
            for (SourceFile source : SourceFile.all(part)) {
                addLargeParts(source, part.equals("main"), large);
            }
        }
        large.forEach(part -> System.err.println("warning: consider splitting the " + part));
    }

    private static void addLargeParts(SourceFile source, boolean main, Set<String> large) {
        source.functions().stream()
                .filter(function -> function.lines() > FUNCTION_LINES_MAX)
                .forEach(function -> large.add("function " + function.name() + " in " + source.name()));
        if (source.lines() > (main ? FILE_LINES_MAX : TEST_LINES_MAX)) {
            large.add("file " + source.name());
        }
        if (main && COMPONENT.matcher(source.text()).find() && source.lines() > COMPONENT_LINES_MAX) {
            large.add("component " + source.name());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"main", "test"})
    void nothingIsPutOff(String part) throws IOException {
        assertThat(SourceFile.all(part).stream()
                        .filter(source -> !source.name().endsWith("TidyTest.java"))
                        .filter(source -> LATER.matcher(source.text()).find())
                        .map(SourceFile::name))
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource("bundles")
    void readmeHasTheFiveHeadings(BuiltBundle bundle) throws IOException {
        Path readme = bundle.directory().resolve("README.md");
        assertThat(readme).exists();
        List<String> lines = Files.readAllLines(readme);
        assertThat(lines.stream().filter(line -> line.startsWith("## "))).containsExactlyElementsOf(HEADINGS);
    }

    @Test
    void theOverviewLinksToEveryBundle() throws IOException {
        Path parent = BuiltBundle.ROOT.resolve("bundles");
        List<String> links = bundles().stream()
                .map(BuiltBundle::directory)
                .filter(directory -> directory.startsWith(parent))
                .map(directory -> "](" + directory.getFileName() + "/README.md)")
                .toList();
        assertThat(links).isNotEmpty();
        assertThat(parent.resolve("README.md")).content().contains(links);
    }
}
