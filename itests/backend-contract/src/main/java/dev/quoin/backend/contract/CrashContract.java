package dev.quoin.backend.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.backend.StateStore;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a durable storage engine keeps its committed data when the writing process is killed. Extend this class
 * and implement {@link #factory}.
 *
 * <p>The process runs a member's store on the engine, and defragments it all the while.
 */
@Timeout(120)
public abstract class CrashContract {

    private static final int LINES_BEFORE_THE_KILL = 145;

    /** The temporary directory of the current test, which JUnit deletes afterwards. */
    @TempDir
    protected Path root;

    /**
     * Returns the factory of the engine under test. Its class needs a public no-argument constructor, because a child
     * process instantiates it.
     */
    protected abstract BackendFactory factory();

    @Test
    void losesNothingCommittedWhenTheProcessIsKilled() throws Exception {
        long committed = killed();
        try (StateStore store = StoreFixture.open(factory(), root, 100)) {
            assertThat(StoreFixture.check(store)).isGreaterThanOrEqualTo(committed);
        }
    }

    /** Lets a process write to the store, kills it, and returns what it has committed. */
    private long killed() throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        KillTarget.class.getName(),
                        factory().getClass().getName(),
                        root.toString(),
                        "1")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        long committed = 0;
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(process.getInputStream(), UTF_8))) {
            int left = LINES_BEFORE_THE_KILL;
            String line = lines.readLine();
            assertThat(line).startsWith("opened ");
            while (line != null) {
                assertThat(line).doesNotStartWith("failed");
                committed = Math.max(committed, Long.parseLong(line.substring(line.indexOf(' ') + 1)));
                if (left-- == 0) {
                    // Not through the process itself, which would close the pipe with what is still in it.
                    process.toHandle().destroyForcibly();
                }
                line = lines.readLine();
            }
        } finally {
            process.destroyForcibly().waitFor();
        }
        return committed;
    }
}
