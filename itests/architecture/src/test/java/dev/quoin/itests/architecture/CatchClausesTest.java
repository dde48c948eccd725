package dev.quoin.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A plugin that is written in Kotlin or with Lombok throws checked exceptions that it does not declare. */
final class CatchClausesTest {
    private static final Pattern ALL_UNCHECKED =
            Pattern.compile("RuntimeException\\s+\\| Error\\b|\\bError\\s+\\| RuntimeException");

    @Test
    void aClauseForEveryFailureCatchesThrowable() throws IOException {
        var sources = SourceFile.paths("main", path -> path.startsWith("bundles/"));
        assertThat(sources).isNotEmpty();
        List<Path> incomplete = new ArrayList<>();
        for (Path path : sources) {
            if (ALL_UNCHECKED.matcher(Files.readString(path)).find()) {
                incomplete.add(path);
            }
        }
        assertThat(incomplete)
                .as("the sources that must catch Throwable instead of RuntimeException and Error")
                .isEmpty();
    }
}
