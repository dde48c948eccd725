package dev.quoin.config;

import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.client.Mirror;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.CallOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the configurations of request filters while the whole prefix cannot be read. That read passes the filters, so it waits for a
 * filter that lacks its configuration, and a misconfigured filter may refuse it. Reads of only the filters' keys pass no filter.
 */
final class FilterRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(FilterRecovery.class);
    private static final long POLL_MILLIS = 1_000;
    private static final long READ_SECONDS_MAX = 10;
    private static final long STOP_MILLIS_MAX = 1_000;

    private final Client client;
    private final String prefix;
    private final FilterPids pids;
    private final Synchronizer synchronizer;
    private final Thread thread = new Thread(this::run, "quoin-config-filters");

    FilterRecovery(Client client, String prefix, FilterPids pids, Synchronizer synchronizer) {
        this.client = client;
        this.prefix = prefix;
        this.pids = pids;
        this.synchronizer = synchronizer;
    }

    void start() {
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        try {
            while (true) {
                try {
                    poll();
                } catch (ExecutionException | RuntimeException e) {
                    // The mirror has already logged and reported that the prefix cannot be read.
                    LOG.debug("cannot read the configurations of request filters", e);
                }
                Thread.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void poll() throws ExecutionException, InterruptedException {
        for (String pid : pids.refresh()) {
            OptionalLong stalled = synchronizer.stalledAt();
            if (stalled.isPresent()) {
                List<KeyValue> entries =
                        new ArrayList<>(read(RangeRequest.newBuilder().setKey(Keys.of(prefix + pid))));
                entries.addAll(read(Keys.rangeOfPrefix(Keys.of(prefix + pid + '|'))));
                entries.addAll(read(Keys.rangeOfPrefix(Keys.of(prefix + pid + '~'))));
                synchronizer.updateOne(pid, entries, stalled.getAsLong());
            }
        }
    }

    private List<KeyValue> read(RangeRequest.Builder range) throws ExecutionException, InterruptedException {
        CallOptions options = CallOptions.DEFAULT
                .withDeadlineAfter(READ_SECONDS_MAX, TimeUnit.SECONDS)
                .withMaxInboundMessageSize(Mirror.BYTES_MAX);
        return client.call(
                        KVGrpc.getRangeMethod(), range.setLimit(Mirror.KEYS_MAX).build(), options)
                .get()
                .getKvsList();
    }

    void close() throws InterruptedException {
        thread.interrupt();
        thread.join(STOP_MILLIS_MAX);
        pids.close();
    }
}
