package dev.quoin.config;

import com.google.protobuf.ByteString;
import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.client.Lease;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Status;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the {@link Report} in a leased key, on a thread of its own, so that no configuration waits for it. */
final class Reporter {
    private static final Logger LOG = LoggerFactory.getLogger(Reporter.class);
    private static final Duration TTL = Duration.ofSeconds(15);

    /** The changes of this time share a write. */
    private static final long PAUSE_MILLIS = 200;

    /** The key may have been deleted, or set back by a restore. */
    private static final long CHECK_MILLIS = 60_000;

    private static final long RETRY_MILLIS_MAX = 10_000;
    private static final long STOP_MILLIS_MAX = 1000;

    private final Client client;
    private final String key;
    private final Report report;
    private final Thread thread = new Thread(this::run, "quoin-config-status");
    private volatile @Nullable Lease lease;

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
        Status.Code lastFailure = Status.Code.OK;
        long pauseMillis = PAUSE_MILLIS;
        try {
            while (true) {
                Thread.sleep(pauseMillis);
                report.changes.drainPermits();
                try {
                    write(Keys.of(report.json(framework)));
                    lastFailure = Status.Code.OK;
                    pauseMillis = PAUSE_MILLIS;
                    var unused = report.changes.tryAcquire(CHECK_MILLIS, TimeUnit.MILLISECONDS);
                } catch (ExecutionException e) {
                    Status status = Status.fromThrowable(e);
                    if (status.getCode() != lastFailure) {
                        LOG.warn(
                                "cannot write {}, so 'quoin config status' does not show this framework: {} {}",
                                key,
                                status.getCode(),
                                status.getDescription());
                    }
                    lastFailure = status.getCode();
                    pauseMillis = lastFailure == Status.Code.PERMISSION_DENIED
                            ? CHECK_MILLIS
                            : Math.min(2 * pauseMillis, RETRY_MILLIS_MAX);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** It reads first, so a user without permission on the key takes no lease. */
    private void write(ByteString json) throws ExecutionException, InterruptedException {
        KeyValue stored = client.get(key).get().orElse(KeyValue.getDefaultInstance());
        Lease current = lease;
        if (current == null || !current.isAlive()) {
            if (current != null) {
                current.close();
            }
            current = client.lease(TTL).get();
            lease = current;
            var unused = current.done().whenComplete((result, failure) -> report.changes.release());
        }
        if (stored.getLease() != current.id() || !stored.getValue().equals(json)) {
            client.put(PutRequest.newBuilder()
                            .setKey(Keys.of(key))
                            .setValue(json)
                            .setLease(current.id())
                            .build())
                    .get();
        }
    }

    /** Deletes the key at once if the cluster answers; otherwise it expires. */
    void close() throws InterruptedException {
        thread.interrupt();
        thread.join(STOP_MILLIS_MAX);
        Lease last = lease;
        if (last != null) {
            last.revoke()
                    .handle((response, failure) -> true)
                    .completeOnTimeout(false, STOP_MILLIS_MAX, TimeUnit.MILLISECONDS)
                    .join();
        }
    }
}
