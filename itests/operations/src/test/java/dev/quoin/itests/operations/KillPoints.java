package dev.quoin.itests.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Starts;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds what {@code kill -9} would leave in a directory after each file operation of a command, from one run of that command.
 * {@code strace} stops all threads of the process after each system call that opens, syncs, renames, links, truncates or deletes a
 * file. The directory is copied while they stand still, unless an earlier copy is equal.
 *
 * <p>So a file is seen empty, and again when it is synced. The contents of temporary files do not make two copies differ. Nor do
 * those of the WAL and of an engine's directory, which have crash tests of their own, nor the size of the store's
 * reserve, which grows in the background.
 */
final class KillPoints {
    /** The question marks are for the calls that some architectures lack. */
    private static final String CALLS =
            "openat,?open,?creat,?mkdir,mkdirat,?rmdir,?unlink,unlinkat,?rename,?renameat,renameat2,"
                    + "?link,linkat,ftruncate,fallocate,fsync,fdatasync";

    private static final Pattern STOPPED = Pattern.compile("(\\d+) +--- stopped by SIGSTOP");
    private static final Pattern IN_STORE = Pattern.compile("(.*/backend/[^/]+/).+");
    private static final Pattern ONLY_BY_NAME =
            Pattern.compile(".*(\\.(tmp|part|wal|synced)|/tmp\\d+|/backend/reserve)");
    private static final long COMPARED_BYTES_MAX = 1 << 20;

    interface Command {
        void run() throws IOException;
    }

    /** A copy of the directory, with the files in which it differs from the copy before it. */
    record Point(Path copy, String change) {
        /** Puts the copy in the place of a directory. It can be done once. */
        void restoreTo(Path directory) throws IOException {
            Program.output("rm", "-rf", directory);
            Files.move(copy, directory);
        }
    }

    private final Path directory;
    private final Path copies;
    private final Set<Set<String>> seen = new HashSet<>();
    private final List<Point> points = new ArrayList<>();
    private final CompletableFuture<Void> attached = new CompletableFuture<>();
    private Set<String> last;

    private KillPoints(Path directory) throws IOException {
        this.directory = directory;
        this.copies = Files.createTempDirectory(directory.resolve("..").normalize(), "kill-points");
        last = files();
        seen.add(last);
    }

    /** Traces a running process while it carries out a command. */
    static List<Point> ofProcess(long pid, Path directory, Command command) throws IOException {
        KillPoints trace = new KillPoints(directory);
        Process tracer = strace(List.of("-p", Long.toString(pid))).start();
        CompletableFuture<Void> following = trace.followInBackground(tracer);
        try {
            Await.until("the tracer", () -> trace.attached.isDone() || following.isDone());
            assertThat(trace.attached).as("strace may attach to the member").isDone();
            command.run();
        } finally {
            // Unlike Process.destroy, this leaves the output open.
            tracer.toHandle().destroy();
            following.join();
            Program.output("kill", "-CONT", pid);
        }
        return trace.points;
    }

    /** Traces a program, which must succeed. */
    static List<Point> ofProgram(Path directory, List<String> words) throws IOException {
        KillPoints trace = new KillPoints(directory);
        Path log = trace.copies.resolve("output");
        List<String> redirected = new ArrayList<>(List.of("sh", "-c", "exec \"$@\" >\"$0\" 2>&1", log.toString()));
        redirected.addAll(words);
        Process tracer = Starts.counted(strace(redirected)).start();
        try {
            trace.followInBackground(tracer)
                    .orTimeout(Await.LIMIT.toSeconds(), TimeUnit.SECONDS)
                    .join();
        } finally {
            tracer.descendants().forEach(ProcessHandle::destroyForcibly);
        }
        assertThat(tracer.onExit().join().exitValue()).as(Files.readString(log)).isZero();
        return trace.points;
    }

    private static ProcessBuilder strace(List<String> target) {
        List<String> words = new ArrayList<>(List.of("strace", "-f", "-o", "/dev/stdout"));
        words.addAll(List.of("-e", "trace=" + CALLS, "-e", "inject=" + CALLS + ":signal=SIGSTOP"));
        words.addAll(target);
        return new ProcessBuilder(words).redirectErrorStream(true);
    }

    private CompletableFuture<Void> followInBackground(Process tracer) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        follow(tracer);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                task -> new Thread(task, "kill-points").start());
    }

    /** Each thread reports each stop once, so a process stands still when all of its threads have reported. */
    private void follow(Process tracer) throws IOException {
        Process waker = new ProcessBuilder("sh", "-c", "while read -r id; do kill -CONT \"$id\"; done").start();
        Set<String> stopped = new HashSet<>();
        String thread = "";
        try (BufferedReader lines = tracer.inputReader(UTF_8);
                Writer wake = waker.outputWriter(UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                Matcher stop = STOPPED.matcher(line);
                if (stop.lookingAt()) {
                    thread = stop.group(1);
                    stopped.add(thread);
                } else if (line.startsWith("strace: Process")) {
                    attached.complete(null);
                }
                // Any line may be the one that is waited for, because a thread may end instead of stopping.
                List<String> threads =
                        stopped.contains(thread) ? names(new File("/proc/" + thread + "/task")) : List.of();
                if (!threads.isEmpty() && stopped.containsAll(threads)) {
                    copyIfNew();
                    threads.forEach(stopped::remove);
                    wake.write(thread + "\n");
                    wake.flush();
                }
            }
        }
    }

    private void copyIfNew() throws IOException {
        Set<String> now = files();
        if (seen.add(now)) {
            Path copy = copies.resolve(Integer.toString(points.size()));
            Program.output("cp", "-a", "--sparse=always", directory, copy);
            Set<String> before = last;
            List<String> change = Stream.concat(
                            before.stream().filter(file -> !now.contains(file)).map(file -> "-" + file),
                            now.stream().filter(file -> !before.contains(file)).map(file -> "+" + file))
                    .limit(6)
                    .toList();
            points.add(new Point(copy, String.join(" ", change)));
        }
        last = now;
    }

    private Set<String> files() throws IOException {
        Set<String> files = new TreeSet<>();
        addFiles(directory, files);
        return files;
    }

    private void addFiles(Path parent, Set<String> files) throws IOException {
        for (String child : names(parent.toFile())) {
            Path file = parent.resolve(child);
            String name = directory.relativize(file).toString();
            Matcher inStore = IN_STORE.matcher(name);
            if (inStore.matches()) {
                files.add(inStore.group(1) + "*");
            } else if (Files.isRegularFile(file) && !ONLY_BY_NAME.matcher(name).matches()) {
                long size = Files.size(file);
                files.add(name + ":" + size
                        + (size > COMPARED_BYTES_MAX ? "" : ":" + Arrays.hashCode(Files.readAllBytes(file))));
            } else {
                files.add(name);
                addFiles(file, files);
            }
        }
    }

    private static List<String> names(File directory) {
        String[] names = directory.list();
        return names == null ? List.of() : List.of(names);
    }
}
