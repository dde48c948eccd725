package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The page that tells how to write a part, followed to the letter in an empty folder. */
@Tag("felix")
@Tag("long")
final class GuideTest {
    private static final String MARK = "= = = step";
    private static final String WITHOUT_MAVEN = "## Without Maven: an authenticator";

    @TempDir
    Path folder;

    @Test
    void leadsFromAnEmptyFolderToAMemberWithOnesOwnBundles() throws Exception {
        List<Guide.Step> steps = page().before(WITHOUT_MAVEN).follow(folder);
        assertThat(steps).hasSizeGreaterThan(3);
        run("", steps);
    }

    @Test
    void buildsAnAuthenticatorWithAJdkAndTheArchiveAlone() throws Exception {
        List<Guide.Step> steps = page().from(WITHOUT_MAVEN).follow(folder);
        assertThat(steps).hasSize(3).noneMatch(step -> step.commands().contains("mvn"));
        String archive = System.getProperty("quoin.kar").replace("-karaf.kar", ".tar.gz");
        run("QUOIN_ARCHIVE='" + archive + "'\nPATH=$JAVA_HOME/bin:$PATH\n", steps);
    }

    private static Guide page() throws IOException {
        return Guide.read(Path.of(System.getProperty("quoin.docs"), "write-your-own-bundle.md"));
    }

    private void run(String preparation, List<Guide.Step> steps) throws Exception {
        // One shell for all, as a reader has.
        StringBuilder script = new StringBuilder(preparation);
        steps.forEach(step ->
                script.append(step.commands()).append("echo '").append(MARK).append("'\n"));
        String[] printed = new Shell(folder).run(script.toString()).split(MARK + "\n", -1);
        for (int i = 0; i < steps.size(); i++) {
            if (steps.get(i).printed() != null) {
                assertThat(printed[i])
                        .as(steps.get(i).commands())
                        .isEqualTo(steps.get(i).printed());
            }
        }
    }
}
