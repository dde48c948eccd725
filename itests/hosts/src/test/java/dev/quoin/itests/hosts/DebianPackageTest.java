package dev.quoin.itests.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Program;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Builds the Debian packages from the tarball. {@code itests/release/check} lints all, and installs one. */
@Tag("long")
final class DebianPackageTest {
    @ParameterizedTest
    @ValueSource(strings = {"amd64", "arm64", "all"})
    void hasOnlyItsOwnNativeLibraryAndPassesLintian(String architecture, @TempDir Path directory) throws IOException {
        String name = "quoin-" + HostProject.quoinVersion();
        Program.output("tar", "xzf", Distribution.HOME.resolveSibling(name + ".tar.gz"), "-C", directory);
        Program.output("../../distribution/deb/build", directory.resolve(name), directory, architecture);
        Path deb = directory.resolve(
                "quoin_" + HostProject.quoinVersion().replace('-', '~') + "_" + architecture + ".deb");

        assertThat(Program.output("dpkg-deb", "--contents", deb).lines())
                .filteredOn(line -> line.endsWith(".so"))
                .hasSize(architecture.equals("all") ? 0 : 1);
        // The packages differ only in that library, and lintian opens every jar.
        if (architecture.equals("amd64")) {
            assertThat(Program.output("lintian", "--fail-on", "error", deb).lines())
                    .noneMatch(line -> line.startsWith("E:"));
        }
    }
}
