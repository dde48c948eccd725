package dev.quoin.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The promised packages as they were reviewed last: a change of one is a changed file. */
final class ContractTest {
    private static final Path GOLDEN = Path.of("testdata/api");

    static List<String> packages() throws IOException {
        return ApiLine.built().promised().stream()
                .filter(name -> name.startsWith("dev.quoin.api."))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("packages")
    void packageIsAsReviewed(String name) throws IOException {
        BuiltBundle api = BuiltBundle.of("api");
        String version = api.header("Export-Package").get(name).getVersion();
        String contract = "package " + name + " " + version + "\n"
                + Contract.of(api.directory().resolve("src/main/java").resolve(name.replace('.', '/')));
        new Golden(GOLDEN.resolve(name + ".txt")).check(contract.lines().toList());
    }

    @Test
    void everyGoldenFileHasItsPackage() throws IOException {
        try (Stream<Path> files = Files.list(GOLDEN)) {
            assertThat(files.map(file -> file.getFileName().toString().replaceAll("\\.txt$", "")))
                    .containsExactlyInAnyOrderElementsOf(packages());
        }
    }
}
