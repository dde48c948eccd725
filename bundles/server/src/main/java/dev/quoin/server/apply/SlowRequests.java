package dev.quoin.server.apply;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import dev.quoin.api.env.Clock;
import dev.quoin.api.metrics.Counter;
import dev.quoin.api.metrics.Meters;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Records request latencies, and logs etcd's warnings for requests that fail to apply or take longer than
 * {@code --warning-apply-duration}.
 *
 * <p>The clock is read once for each entry: where one ends the next begins. The methods for entries run on the apply thread,
 * those for reads on any thread.
 */
public final class SlowRequests {

    private static final Logger LOG = LoggerFactory.getLogger(SlowRequests.class);
    /** etcd's prefix for reading transactions too. */
    private static final String READ_ONLY = "read-only range ";

    private final Clock clock;
    private final Duration expected;
    private final long expectedNanos;
    private final Counter slow;
    private final DurationsByType applies;
    private final DurationsByType requests;
    private final DurationsByType ranges;
    private long entryBegan;

    public SlowRequests(Clock clock, Meters meters, long expectedMillis) {
        this.clock = clock;
        this.expected = Duration.ofMillis(expectedMillis);
        this.expectedNanos = expected.toNanos();
        this.applies = DurationsByType.applies(meters);
        this.requests = DurationsByType.requests(meters);
        this.ranges = DurationsByType.ranges(meters);
        this.slow = meters.counter(
                "etcd_server_slow_apply_total",
                "The total number of slow apply requests (likely overloaded from slow disk).");
    }

    /** The start time of a read, to be passed to {@link #read}. */
    public long readBegins() {
        return clock.nanos();
    }

    /** The next entry begins now. */
    void entryBegins() {
        entryBegan = clock.nanos();
    }

    /** An entry is applied, and the next one begins. */
    void applied(InternalRaftRequest request, Outcome outcome) {
        long now = clock.nanos();
        long took = now - entryBegan;
        entryBegan = now;
        applies.observe(request, outcome.failure() == null, took);
        if (took > expectedNanos) {
            warn(took, "", request, () -> size(outcome), outcome.failure());
        }
        if (outcome.failure() != null) {
            LOG.atWarn()
                    .addKeyValue("took", Duration.ofNanos(took))
                    .addKeyValue("request", () -> LoggableRequest.of(request))
                    .addKeyValue("response", () -> size(outcome))
                    .addKeyValue("error", outcome.failure().getMessage())
                    .log("failed to apply request");
        }
    }

    private static String size(Outcome outcome) {
        MessageLite response = outcome.response();
        return response == null ? "" : "size:" + response.getSerializedSize();
    }

    /**
     * A range, or a transaction that does not write, was read or failed.
     *
     * @param keys number of key-values in each of its ranges
     */
    public void read(long began, Message request, long[] keys, long bytes, @Nullable Throwable failure) {
        long took = clock.nanos() - began;
        observeRead(request, failure == null, took);
        if (took > expectedNanos) {
            warn(took, READ_ONLY, request, () -> failure == null ? summary(request, keys, bytes) : "", failure);
        }
    }

    private static String summary(Message request, long[] keys, long bytes) {
        String counts = Arrays.stream(keys)
                .mapToObj(count -> "range_response_count:" + count)
                .collect(Collectors.joining(" "));
        return (request instanceof TxnRequest ? "responses:<" + counts + ">" : counts) + " size:" + bytes;
    }

    private void observeRead(Message request, boolean success, long took) {
        if (request instanceof RangeRequest) {
            ranges.observe("Range", success, took);
        }
        requests.observe(request instanceof RangeRequest ? "Range" : "ReadonlyTxn", success, took);
    }

    private void warn(
            long took, String prefix, Message request, Supplier<String> response, @Nullable Throwable failure) {
        slow.increment();
        LoggingEventBuilder line = LOG.atWarn()
                .addKeyValue("took", Duration.ofNanos(took))
                .addKeyValue("expected-duration", expected)
                .addKeyValue("prefix", prefix)
                .addKeyValue("request", () -> LoggableRequest.of(request))
                .addKeyValue("response", response::get);
        if (failure != null) {
            line = line.addKeyValue("error", failure.getMessage());
        }
        line.log("apply request took too long");
    }
}
