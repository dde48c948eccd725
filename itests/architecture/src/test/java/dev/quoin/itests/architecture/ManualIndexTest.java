package dev.quoin.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The manual has one index, which the repository and the tarball share. */
final class ManualIndexTest {
    private static final Path MANUAL = BuiltBundle.ROOT.resolve("distribution/docs");
    private static final Path INDEX = MANUAL.resolve("README.md");
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)]+)\\)");

    /** The site takes its navigation from the tables, so a link in the text does not list a page. */
    @Test
    void listsEveryPage() throws IOException {
        List<Path> linked = Files.readAllLines(INDEX).stream()
                .filter(line -> line.startsWith("|"))
                .flatMap(row -> LINK.matcher(row).results())
                .map(link -> MANUAL.resolve(link.group(1)))
                .toList();
        try (Stream<Path> files = Files.walk(MANUAL)) {
            List<Path> pages = files.filter(file -> file.toString().endsWith(".md") && !file.equals(INDEX))
                    .toList();
            assertThat(linked).containsAll(pages);
        }
    }
}
