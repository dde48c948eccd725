package dev.quoin.config;

import dev.quoin.client.Client;
import dev.quoin.client.Registration;
import io.grpc.Status;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the {@link Report} in a registered key. It is formatted on a thread of its own, so that no configuration waits for it. */
final class Reporter {
    private static final Logger LOG = LoggerFactory.getLogger(Reporter.class);
    private static final Duration TTL = Duration.ofSeconds(15);

    /** The changes of this time share a write. */
    private static final long PAUSE_MILLIS = 200;

    private static final long STOP_MILLIS_MAX = 2000;

    private final Client client;
    private final String key;
    private final Report report;
    private final Thread thread = new Thread(this::run, "quoin-config-status");

    Reporter(Client client, String key, Report report) {
        this.client = client;
        this.key = key;
        this.report = report;
    }

    void start() {
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        // PID@HOST. It may wait for a name server.
        String framework = ManagementFactory.getRuntimeMXBean().getName();
        try {
            String first = nextJson(framework);
            try (Registration registration = client.registration(key, first)
                    .ttl(TTL)
                    .onFailure(this::warn)
                    .start()) {
                while (true) {
                    report.changes.acquire();
                    registration.update(nextJson(framework));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private String nextJson(String framework) throws InterruptedException {
        Thread.sleep(PAUSE_MILLIS);
        report.changes.drainPermits();
        return report.json(framework);
    }

    private void warn(Status status) {
        LOG.warn(
                "cannot write {}, so 'quoin config status' does not show this framework: {} {}",
                key,
                status.getCode(),
                status.getDescription());
    }

    /** Deletes the key at once if the cluster answers; otherwise it expires. */
    void close() throws InterruptedException {
        thread.interrupt();
        thread.join(STOP_MILLIS_MAX);
    }
}
