package dev.quoin.itests.osgi;

import dev.quoin.itests.support.Await;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The threads that were started after a moment and still live. */
final class LiveThreads {
    /** Threads of the test's own: the client's, and the JVM's. */
    private static final List<String> OTHERS = List.of("grpc-", "test-", "surefire", "Common-Cleaner", "process ");

    private final Set<Thread> before;

    private LiveThreads(Set<Thread> before) {
        this.before = before;
    }

    static LiveThreads sinceNow() {
        return new LiveThreads(Set.copyOf(Thread.getAllStackTraces().keySet()));
    }

    /** Waits, for a bounded time, until no thread is left but those whose names begin with one of these words. */
    void awaitNoneBut(String... prefixes) {
        Await.until(
                Client.PATIENCE,
                () -> "the end of "
                        + left(prefixes).stream()
                                .map(thread -> thread.getName() + " at " + Arrays.toString(thread.getStackTrace()))
                                .collect(Collectors.joining("\n")),
                () -> left(prefixes).isEmpty());
    }

    private List<Thread> left(String... prefixes) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !before.contains(thread))
                .filter(thread -> OTHERS.stream().noneMatch(thread.getName()::startsWith))
                .filter(thread -> Arrays.stream(prefixes).noneMatch(thread.getName()::startsWith))
                .filter(Thread::isAlive)
                .toList();
    }
}
