package dev.quoin.itests.architecture;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Other people's code may throw anything, so it is called through {@code SafeCaller}, and not inside a clause of each caller's own. */
final class CatchClausesTest {
    private static final Pattern ALL_UNCHECKED =
            Pattern.compile("RuntimeException\\s+\\| Error\\b|\\bError\\s+\\| RuntimeException");

    private static final Pattern THROWABLE = Pattern.compile("catch\\s*\\([^)]*\\bThrowable\\b");

    /** The classes that may catch {@code Throwable}, each with its reason. */
    private static final Map<String, String> ALLOWED = Map.ofEntries(
            entry("errors/SafeCaller", "It is the helper that all others use."),
            entry("errors/UnprintableException", "It calls the methods of the exceptions that SafeCaller has caught."),
            entry("memory/MemoryBudget", "It runs a waiter's callback, and the API bundle embeds no other module."),
            entry("metrics/RelayedMeters", "It calls a provider's meters, and the API bundle embeds no other module."),
            entry("grpc/UnreadOutput", "MethodHandle.invokeExact declares Throwable."),
            entry("concurrent/ThreadSerialExecutor", "Whatever ends the Raft or apply thread must stop the member."),
            entry("apply/EntryApplier", "Whatever ends an entry must abort its transaction."),
            entry("work/ThreadWorkers", "Its threads must survive, and the bundle does not embed SafeCaller."),
            entry(
                    "mvcc/CompactionQueue",
                    "It must end a compaction's future, and the bundle does not embed SafeCaller."),
            entry("watch/CatchUp", "It must end the watchers of a round, and the bundle does not embed SafeCaller."),
            entry("limits/MemberLimits", "Its periodic task must survive, and the bundle does not embed SafeCaller."),
            entry("runtime/OwnThread", "It hands whatever was thrown, unchanged, to the thread that waits."),
            entry(
                    "embedded/JoinTransport",
                    "It runs the host's client settings, and the kit does not embed SafeCaller."),
            entry("embedded/Slf4jLogger", "It calls the host's appenders, and the kit does not embed SafeCaller."));

    @Test
    void onlyTheListedClassesCatchThrowable() throws IOException {
        List<String> catching = new ArrayList<>();
        for (Path path : SourceFile.paths("main", below -> !below.startsWith("itests/"))) {
            if (THROWABLE.matcher(Files.readString(path)).find()) {
                catching.add(path.getName(path.getNameCount() - 2) + "/" + InternalUses.className(path));
            }
        }
        assertThat(catching)
                .as("the classes that catch Throwable; use SafeCaller, or list the class with its reason")
                .containsExactlyInAnyOrderElementsOf(ALLOWED.keySet());
    }

    /** Such a clause misses the checked exceptions that Kotlin throws, and would evade the list. */
    @Test
    void noClauseCatchesAllUncheckedExceptionsInItsPlace() throws IOException {
        var sources = SourceFile.paths("main", path -> path.startsWith("bundles/"));
        assertThat(sources).isNotEmpty();
        List<Path> incomplete = new ArrayList<>();
        for (Path path : sources) {
            if (ALL_UNCHECKED.matcher(Files.readString(path)).find()) {
                incomplete.add(path);
            }
        }
        assertThat(incomplete)
                .as("the sources that must use SafeCaller instead of catching RuntimeException and Error")
                .isEmpty();
    }
}
