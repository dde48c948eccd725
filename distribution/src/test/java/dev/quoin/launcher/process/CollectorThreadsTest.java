package dev.quoin.launcher.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CollectorThreadsTest {
    /** After the name, which may hold spaces and ends with a parenthesis; see proc(5). */
    private static final int NICENESS_FIELD = 16;

    @TempDir
    Path directory;

    /** Run by the JVM that this class starts: says how much nicer than itself each of them is. */
    public static void main(String[] arguments) throws IOException {
        CollectorThreads.giveWay(Path.of(arguments[0]));
        CollectorThreads.giveWay(Path.of(arguments[0]));
        int own = niceness(Path.of("/proc/thread-self"));
        for (int thread : CollectorThreads.numbers()) {
            System.out.println(niceness(Path.of("/proc/self/task", Integer.toString(thread))) - own);
        }
    }

    private static int niceness(Path thread) throws IOException {
        String stat = Files.readString(thread.resolve("stat"));
        return Integer.parseInt(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[NICENESS_FIELD]);
    }

    @Test
    void takeWhatTheOthersLeave() throws Exception {
        assertThat(nicenessesWith("-XX:+UseG1GC"))
                .isNotEmpty()
                .containsOnly(Integer.toString(CollectorThreads.NICENESS));
    }

    @Test
    void areNoneWithAnotherCollector() throws Exception {
        assertThat(nicenessesWith("-XX:+UseSerialGC")).isEmpty();
    }

    private List<String> nicenessesWith(String collector) throws Exception {
        Process jvm = new ProcessBuilder(
                        "nice",
                        "-n",
                        "3",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        collector,
                        "-cp",
                        System.getProperty("java.class.path"),
                        CollectorThreadsTest.class.getName(),
                        directory.toString())
                .redirectErrorStream(true)
                .start();
        String said = new String(jvm.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(jvm.waitFor(1, TimeUnit.MINUTES)).isTrue();
        assertThat(jvm.exitValue()).as(said).isZero();
        return said.lines().toList();
    }
}
