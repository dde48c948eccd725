package dev.quoin.itests.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of "Write your own bundle", and of its example project's README, in a copy of that project. */
final class GuideTest {
    private static final Path EXAMPLE = Path.of("../../distribution/examples/own-bundles");
    private static final String MARK = "= = = step";
    private static final String WITHOUT_MAVEN = "## Without Maven: an authenticator";

    @TempDir
    Path temporary;

    @Test
    @Tag("smoke")
    void showsTheFilesAsTheyAreInTheExample() throws IOException {
        assertThat(page().files())
                .isNotEmpty()
                .allSatisfy((path, text) -> assertThat(EXAMPLE.resolve(path)).hasContent(text));
    }

    @Test
    @Tag("long")
    void buildsAndRunsADistributionWithTheExamples() throws Exception {
        List<Guide.Step> steps = Guide.read(EXAMPLE.resolve("README.md")).steps();
        assertThat(steps).hasSizeGreaterThan(3);
        Path folder = copy();
        run(
                folder,
                "export MAVEN_OPTS=\"${MAVEN_OPTS:-} " + HostProject.SHORT_BUILD
                        + " -DargLine=-XX:TieredStopAtLevel=1\"\n",
                steps);
        assertThat(folder.resolve("apikeys/target/classes/OSGI-INF/com.example.apikeys.ApiKeys.xml"))
                .content()
                .contains("dev.quoin.api.authenticator.Authenticator");
    }

    @Test
    @Tag("long")
    void needsOnlyAJdkAndTheArchive() throws Exception {
        List<Guide.Step> steps = new ArrayList<>(page().from(WITHOUT_MAVEN).steps());
        assertThat(steps).hasSize(3).noneMatch(step -> step.commands().contains("mvn"));
        // The other examples compile against the same jars, except the one that embeds a library.
        steps.add(new Guide.Step(
                "javac -proc:none -cp \"$jars\" -d all $(find */src/main -name '*.java' ! -path 'lmdb/*')\n", null));
        Path archive = Distribution.HOME.resolveSibling("quoin-" + HostProject.quoinVersion() + ".tar.gz");
        run(copy(), "QUOIN_ARCHIVE='" + archive + "'\nPATH=$JAVA_HOME/bin:$PATH\n", steps);
    }

    private Path copy() throws IOException {
        return HostProject.copy(EXAMPLE, temporary).path("");
    }

    private static Guide page() throws IOException {
        return Guide.read(Path.of("../../distribution/docs/write-your-own-bundle.md"));
    }

    private static void run(Path folder, String preparation, List<Guide.Step> steps) throws Exception {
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
