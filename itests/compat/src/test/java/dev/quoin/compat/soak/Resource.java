package dev.quoin.compat.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Something that a member holds, how it is measured, and by how much it may differ between two periods of the same load. */
enum Resource {
    /** What the kernel cannot reclaim. The compilers still add code after the first third of an hour. */
    ANONYMOUS_MEMORY("anonymous memory, MiB", 16),
    /** The log on the heap takes up to 8 MiB, and is empty after a restart. */
    LIVE_HEAP("live heap, MiB", 10),
    /** The caches of values grow and shrink in steps of 2 MiB. */
    DIRECT_MEMORY("direct memory, MiB", 4),
    THREADS("threads", 3),
    OPEN_FILES("open files", 5),
    /** A WAL segment has 64 MB. */
    DISK("disk, MiB", 64);

    private static final double MIB = 1024 * 1024;

    final String label;
    final double tolerance;

    Resource(String label, double tolerance) {
        this.label = label;
        this.tolerance = tolerance;
    }

    double of(Server member) throws IOException {
        return switch (this) {
            case ANONYMOUS_MEMORY -> statusMebibytes(member, "RssAnon");
            // The histogram forces a full collection.
            case LIVE_HEAP -> number(jcmd(member, "GC.class_histogram"), "^Total +\\d+ +(\\d+)") / MIB;
            // The JDK's buffer pool does not count what Netty allocates through Unsafe.
            case DIRECT_MEMORY -> number(jcmd(member, "VM.native_memory"), " Other \\(.*committed=(\\d+)KB") / 1024;
            case THREADS -> number(member.page("/metrics"), "^jvm_threads_current (\\S+)");
            case OPEN_FILES -> number(member.page("/metrics"), "^process_open_fds (\\S+)");
            case DISK -> bytes(member.data().toFile()) / MIB;
        };
    }

    /** Whether it is measured by a command to the JVM, which can make the JVM collect and give back memory. */
    boolean disturbsJvm() {
        return this == LIVE_HEAP || this == DIRECT_MEMORY;
    }

    /** A size in Linux's status of the member's process. */
    static double statusMebibytes(Server member, String field) throws IOException {
        String status = Files.readString(Path.of("/proc", Long.toString(member.pid()), "status"));
        return number(status, "^" + field + ":\\s+(\\d+) kB") / 1024;
    }

    /** A file that is deleted meanwhile has no bytes. */
    private static long bytes(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(Resource::bytes).sum();
    }

    private static String jcmd(Server member, String command) throws IOException {
        return Program.output(Path.of(System.getProperty("java.home"), "bin", "jcmd"), member.pid(), command);
    }

    private static double number(String text, String pattern) {
        Matcher matcher = Pattern.compile(pattern, Pattern.MULTILINE).matcher(text);
        assertThat(matcher.find()).as("%s in %s", pattern, text).isTrue();
        return Double.parseDouble(matcher.group(1));
    }
}
