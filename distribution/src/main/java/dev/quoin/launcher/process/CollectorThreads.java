package dev.quoin.launcher.process;

import com.sun.jna.LastErrorException;
import com.sun.jna.Library;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The threads with which G1 marks the heap while requests are served. A marking takes a whole processor for seconds, so that
 * where there are few of them requests wait for it. The JVM has no option for the priority of these threads; Linux lets every
 * process lower that of its own. Those that stop the world, and the compiler's, which others wait for, keep theirs.
 */
final class CollectorThreads {
    /** How much nicer they become than the others: a tenth of their share, where there are more threads than processors. */
    static final int NICENESS = 10;

    private static final Path THREADS = Path.of("/proc/self/task");
    private static final String PREFIX = "G1 ";

    /** Linux's value: the number that follows is a thread's, and 0 is the caller's. */
    private static final int PRIO_PROCESS = 0;

    /** What is needed of libc. */
    interface PriorityCalls extends Library {
        int getpriority(int which, int who) throws LastErrorException;

        int setpriority(int which, int who, int niceness) throws LastErrorException;
    }

    private CollectorThreads() {}

    /**
     * From now on they take what the others leave; where there are none, nothing happens. May be called again.
     *
     * @param scratch as in {@link LibC#calls}
     * @throws IOException where nothing native can be loaded, or the system does not allow it
     */
    static void giveWay(Path scratch) throws IOException {
        List<Integer> threads = numbers();
        if (threads.isEmpty()) {
            return;
        }
        PriorityCalls libc = LibC.calls(PriorityCalls.class, scratch);
        try {
            int niceness = libc.getpriority(PRIO_PROCESS, 0) + NICENESS;
            for (int thread : threads) {
                libc.setpriority(PRIO_PROCESS, thread, niceness);
            }
        } catch (LastErrorException e) {
            throw new IOException("setpriority: " + e.getMessage(), e);
        }
    }

    /** As Linux numbers them; none on another system, or with another collector. */
    static List<Integer> numbers() throws IOException {
        List<Integer> found = new ArrayList<>();
        if (!Files.isDirectory(THREADS)) {
            return found;
        }
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(THREADS)) {
            for (Path thread : threads) {
                if (name(thread).startsWith(PREFIX)) {
                    found.add(Integer.parseInt(thread.getFileName().toString()));
                }
            }
        }
        return found;
    }

    private static String name(Path thread) {
        try {
            return Files.readString(thread.resolve("comm"));
        } catch (IOException e) {
            // It has ended meanwhile.
            return "";
        }
    }
}
