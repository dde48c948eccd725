package dev.quoin.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NothingLeftTest {
    private static final long WAIT_NANOS = 60_000_000_000L;
    private static final long PAUSE_NANOS = 10_000_000;
    private static final Path TEMPORARY = Path.of(System.getProperty("java.io.tmpdir"));
    private static final Path OPEN_FILES = Path.of("/proc/self/fd");

    @Test
    void aClosedClusterLeavesNoThreadNoFileAndNoPort() throws Exception {
        Set<Thread> threadsBefore = Thread.getAllStackTraces().keySet();
        Set<String> filesBefore = temporary();
        List<URI> urls = new ArrayList<>();
        List<String> paths = new ArrayList<>();
        try (Cluster cluster = Cluster.of(3).start()) {
            for (Member member : cluster.members()) {
                urls.addAll(List.of(member.clientUrl(), member.peerUrl(), member.metricsUrl()));
                paths.add(member.dataDirectory().toString());
                assertThat(member.dataDirectory()).isDirectory();
            }
            assertThat(temporary()).hasSizeGreaterThan(filesBefore.size());
            cluster.leader().kill();
        }
        assertThat(temporary()).isEqualTo(filesBefore);
        awaitNoThreadBut(threadsBefore);
        for (URI url : urls) {
            new ServerSocket(url.getPort(), 1, InetAddress.getLoopbackAddress()).close();
        }
        // The JVM keeps the jars of its class path open, and quoin-embedded is among them.
        String classPath = System.getProperty("java.class.path");
        assertThat(openFiles())
                .filteredOn(file -> !classPath.contains(file))
                .noneMatch(
                        file -> file.contains("quoin-") && filesBefore.stream().noneMatch(file::startsWith));
        assertThat(paths).noneMatch(path -> Files.exists(Path.of(path)));
    }

    /** A program that ends without closing its cluster. */
    static final class Forgetful {
        public static void main(String[] arguments) {
            Cluster.of(1).features("storage-memory", "api-v3").start();
            System.exit(0);
        }
    }

    @Test
    @Tag("long")
    void aClusterThatIsNeverClosedIsDeletedWhenTheJvmEnds(@TempDir Path directory) throws Exception {
        Path temporary = Files.createDirectory(directory.resolve("tmp"));
        Path log = directory.resolve("log");
        Process program = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.io.tmpdir=" + temporary,
                        "-cp",
                        String.join(File.pathSeparator, "target/bundle", "target/test-classes"),
                        Forgetful.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(program.waitFor(3, TimeUnit.MINUTES)).isTrue();
            assertThat(program.exitValue()).as("%s", Files.readString(log)).isZero();
            assertThat(temporary).isEmptyDirectory();
        } finally {
            program.destroyForcibly();
        }
    }

    private static Set<String> temporary() throws IOException {
        Set<String> names = new TreeSet<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(
                TEMPORARY, "quoin-{junit,cluster}-" + ProcessHandle.current().pid() + "-*")) {
            files.forEach(file -> names.add(file.toString()));
        }
        return names;
    }

    private static List<String> openFiles() throws IOException {
        List<String> targets = new ArrayList<>();
        if (!Files.isDirectory(OPEN_FILES)) {
            return targets;
        }
        try (DirectoryStream<Path> links = Files.newDirectoryStream(OPEN_FILES)) {
            for (Path link : links) {
                if (Files.isSymbolicLink(link)) {
                    targets.add(Files.readSymbolicLink(link).toString());
                }
            }
        }
        return targets;
    }

    private static void awaitNoThreadBut(Set<Thread> before) {
        long end = System.nanoTime() + WAIT_NANOS;
        List<Thread> left = left(before);
        while (!left.isEmpty() && System.nanoTime() < end) {
            LockSupport.parkNanos(PAUSE_NANOS);
            left = left(before);
        }
        assertThat(left).isEmpty();
    }

    private static List<Thread> left(Set<Thread> before) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !before.contains(thread) && thread.isAlive())
                // The JVM's own, which it starts when it likes.
                .filter(thread -> thread.getThreadGroup() != null
                        && !thread.getThreadGroup().getName().equals("InnocuousThreadGroup")
                        && !thread.getThreadGroup().getName().equals("system"))
                .toList();
    }
}
