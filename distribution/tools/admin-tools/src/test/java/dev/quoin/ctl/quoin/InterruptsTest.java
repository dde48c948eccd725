package dev.quoin.ctl.quoin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Program;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@link Interrupts} reports no error on a JDK without {@code sun.misc.Signal}, so only a real signal shows that it works. */
@DisabledOnOs(OS.WINDOWS)
final class InterruptsTest {
    @Test
    void aSignalRunsTheAction(@TempDir Path directory) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var command = new ProcessBuilder(java, "-cp", System.getProperty("java.class.path"), Child.class.getName());
        try (Program child = Program.start(command, directory.resolve("log"))) {
            child.awaitLine("waiting");

            assertThat(child.stop()).isEqualTo(42);
        }
    }

    static final class Child {
        private Child() {}

        public static void main(String[] arguments) throws InterruptedException {
            Interrupts.handle("TERM", () -> System.exit(42));
            System.out.println("waiting");
            Thread.sleep(Await.LIMIT.toMillis());
        }
    }
}
