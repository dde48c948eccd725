package dev.quoin.benchmark;

import dev.quoin.itests.support.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * How often a server syncs files, of its log and of its database, as the kernel is asked to: what a server says of itself
 * would not tell who is fast by not syncing. A run of its own, since tracing costs time.
 */
final class SyncCount {

    private static final Set<String> SYNCS = Set.of("fsync", "fdatasync", "msync");
    private static final int CALLS_COLUMN = 3;

    private SyncCount() {}

    /** Syncs from the start of a server on a fresh directory to its end, divided by the puts in between. */
    static double perPut(Subject subject, Options options, long puts) throws IOException, InterruptedException {
        Path summary = Files.createTempFile("benchmark-syncs-", ".txt");
        try {
            // -D: the server stays the child, so that signals and figures are its own.
            Subject traced = subject.unused()
                    .under(List.of(
                            "strace",
                            "-D",
                            "-f",
                            "--seccomp-bpf",
                            "-c",
                            "-e",
                            "trace=" + String.join(",", SYNCS),
                            "-o",
                            summary.toString()));
            try (ServerProcess server = ServerProcess.start(traced, options.serverCpus, false);
                    Connections to = new Connections(server, options.width(100))) {
                new Load(to.channels(), options.width(1000), new Requests(puts).sequentialPuts()).run(puts);
            }
            return count(summary) / puts;
        } finally {
            Files.delete(summary);
        }
    }

    /** The tracer writes when the server has ended. */
    private static double count(Path summary) throws IOException {
        Await.until("strace's summary", () -> Files.readString(summary).strip().endsWith("total"));
        return Files.readAllLines(summary).stream()
                .map(line -> line.trim().split("\\s+"))
                .filter(columns -> SYNCS.contains(columns[columns.length - 1]))
                .mapToDouble(columns -> Double.parseDouble(columns[CALLS_COLUMN]))
                .sum();
    }
}
