package dev.quoin.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class GoldenTest {
    private static final Golden WALL = new Golden(Path.of("testdata/manifests/env.txt"));

    @Test
    void onlyWhatChangedIsToldWithTheFileAndTheWayToAcceptIt() {
        List<String> reviewed = List.of("Import-Package", "  clock", "  disk 1.0", "  log", "Export-Package", "  env");
        List<String> now =
                List.of("Import-Package", "  clock", "  disk 2.0", "  log", "Export-Package", "  env", "  log");
        assertThat(WALL.complaint(reviewed, now)).isEqualTo("""
                itests/architecture/testdata/manifests/env.txt is no longer what was built:
                 Import-Package
                -  disk 1.0
                +  disk 2.0
                 Export-Package
                +  log
                Intended? `mvn -f itests/architecture/pom.xml verify -Drewrite` rewrites the file, for review.
                """);
    }

    @Test
    void aLineThatStandsBelowTwoHeadingsIsMissedWhereItWent() {
        List<String> reviewed = List.of("interface Log", "    void close()", "interface Disk", "    void close()");
        List<String> now = List.of("interface Log", "interface Disk", "    void close()");
        assertThat(WALL.complaint(reviewed, now))
                .contains("built:\n interface Log\n-    void close()\nIntended?")
                .doesNotContain("Disk");
    }

    @Test
    void aFileThatIsNotThereYetIsAllNew() {
        assertThat(WALL.complaint(List.of(), List.of("Import-Package", "  clock")))
                .contains("built:\n+Import-Package\n+  clock\nIntended?");
    }
}
