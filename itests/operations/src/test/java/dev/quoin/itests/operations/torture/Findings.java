package dev.quoin.itests.operations.torture;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/** The violations that clients have seen: the first one of each client. Thread-safe. */
final class Findings {
    private final Map<String, String> byClient = new LinkedHashMap<>();

    synchronized void add(String client, Throwable violation) {
        String text = violation instanceof AssertionError ? violation.getMessage() : violation.toString();
        byClient.putIfAbsent(client, Instant.now() + " " + client + ": " + text);
    }

    /** What went wrong in the test's own thread is often a consequence of a violation, so both are told. */
    synchronized String describe(Throwable failure) {
        String violations = String.join("\n", byClient.values());
        String text = String.valueOf(failure.getMessage());
        return violations.startsWith(text) ? violations : (violations + "\n" + text).strip();
    }

    synchronized void requireNone() {
        if (!byClient.isEmpty()) {
            throw new AssertionError(String.join("\n", byClient.values()));
        }
    }
}
