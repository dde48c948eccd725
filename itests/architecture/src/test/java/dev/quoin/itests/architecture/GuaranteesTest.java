package dev.quoin.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps {@code itests/guarantees.md} true when a test is renamed, removed or taken out of CI. */
final class GuaranteesTest {
    private static final Pattern NOT_IN_CI =
            Pattern.compile("@Tag\\((value = )?\"long\"\\)|@Disabled\\b|@(En|Dis)abledIf");

    @Test
    void everyPromiseNamesTestsThatRunInCi() throws IOException {
        List<String> cells = Files.readAllLines(BuiltBundle.ROOT.resolve("itests/guarantees.md")).stream()
                .filter(line -> line.startsWith("| ") && !line.startsWith("| promise |"))
                .map(row -> row.split("\\|", -1)[2].strip())
                .toList();
        assertThat(cells).isNotEmpty().allMatch(cell -> cell.matches("(`\\w+\\.\\w+`(, |$))+"));
        List<String> named = cells.stream()
                .flatMap(cell -> Stream.of(cell.replace("`", "").split(", ", -1)))
                .toList();

        assertThat(SourceFile.missingTests(
                        named, test -> !NOT_IN_CI.matcher(test.modifiers()).find()))
                .as("itests/guarantees.md names tests that do not exist, or that CI does not run")
                .isEmpty();
    }
}
