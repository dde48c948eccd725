package dev.quoin.etcdctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Program;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@link Terminal} reports no error on a JDK without {@code sun.misc.Signal}, so only a real signal shows that it works. */
@DisabledOnOs(OS.WINDOWS)
final class TerminalSignalsTest {
    @Test
    void aSignalKillsTheProcessWithoutTheShutdownOfTheJvm(@TempDir Path directory) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var command = new ProcessBuilder(java, "-cp", System.getProperty("java.class.path"), Child.class.getName());
        try (Program child = Program.start(command, directory.resolve("log"))) {
            child.awaitLine("waiting");

            assertThat(child.stop()).as("the status after SIGTERM").isEqualTo(143);
        }
    }

    static final class Child {
        private Child() {}

        public static void main(String[] arguments) throws InterruptedException {
            Runtime.getRuntime()
                    .addShutdownHook(new Thread(() -> Runtime.getRuntime().halt(1)));
            Terminal.ofProcess().dieOnSignals();
            System.out.println("waiting");
            Thread.sleep(Await.LIMIT.toMillis());
        }
    }
}
