package dev.quoin.etcdctl.v3;

import com.google.protobuf.ByteString;
import dev.quoin.client.ClientTls;
import dev.quoin.client.Keys;
import dev.quoin.etcdctl.cli.Command;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.GoText;
import dev.quoin.etcdctl.cli.Http;
import dev.quoin.etcdctl.cli.Option;
import dev.quoin.etcdctl.cli.Utf8;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.DefragmentRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.grpc.CallOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** {@code check perf} and {@code check datascale}: write a known load under an empty prefix, judge it, and delete it. */
final class CheckCommands {
    private static final List<Integer> CLIENTS = List.of(50, 200, 500, 1_000);
    private static final List<Integer> WRITES_PER_SECOND = List.of(150, 1_000, 8_000, 15_000);
    private static final List<Integer> KEYS = List.of(10_000, 100_000, 1_000_000, 3_000_000);
    private static final String RESIDENT = "process_resident_memory_bytes";

    private final Session session;
    private final ByteString prefix;
    private final int load;
    private final Map<String, Integer> errors = new TreeMap<>();
    private long written;
    private double sum;
    private double sumOfSquares;
    private double slowest;

    private CheckCommands(Session session) {
        this.session = session;
        this.prefix = Utf8.bytes(session.arguments.text("prefix"));
        int index = List.of("s", "small", "m", "medium", "l", "large", "xl", "xLarge")
                .indexOf(session.arguments.text("load"));
        if (index < 0) {
            throw Exit.error(Exit.BAD_FEATURE, "unknown load option " + session.arguments.text("load"));
        }
        this.load = index / 2;
        if (session.call(
                                KVGrpc.getRangeMethod(),
                                Keys.rangeOfPrefix(prefix).setLimit(1).build())
                        .getKvsCount()
                > 0) {
            String text = session.arguments.text("prefix");
            throw Exit.error(
                    Exit.INVALID_INPUT,
                    "prefix " + GoText.quote(text) + " has keys. Delete with 'etcdctl del --prefix " + text
                            + "' first");
        }
    }

    static List<Command<Session>> all() {
        Option load = Option.value("load", "s", "Size of the load: s, m, l or xl.");
        Option compact = Option.flag("auto-compact", "Compact the cluster's key history after the check.");
        Option defragment = Option.flag("auto-defrag", "Defragment the endpoints after the check.");
        return List.of(
                new Command<>(
                        "check perf",
                        "[...]",
                        "Check that the cluster sustains a write rate.",
                        session -> new CheckCommands(session).performance(),
                        load,
                        compact,
                        defragment,
                        Option.value("prefix", "/etcdctl-check-perf/", "Prefix of the keys that the check writes."),
                        Option.value("duration", "60s", "Duration of the check.")),
                new Command<>(
                        "check datascale",
                        "[...]",
                        "Write test keys, and measure how much server memory they use.",
                        session -> new CheckCommands(session).dataScale(),
                        load,
                        compact,
                        defragment,
                        Option.value(
                                "prefix", "/etcdctl-check-datascale/", "Prefix of the keys that the check writes.")));
    }

    private void performance() {
        int rate = WRITES_PER_SECOND.get(load);
        long nanos = session.arguments.duration("duration").toNanos();
        double seconds = write((long) (rate * (nanos / 1e9)), 1_000_000_000L / rate, nanos, 256, 1_024);
        cleanUp();
        boolean passed = reportErrors();
        double throughput = written / seconds;
        double mean = sum / Math.max(1, written);
        double deviation = Math.sqrt(Math.max(0, sumOfSquares / Math.max(1, written) - mean * mean));
        passed &= verdict(
                throughput > 0.9 * rate,
                "Throughput is ",
                "FAIL: Throughput too low: ",
                ((int) throughput + 1) + " writes/s");
        passed &= verdict(
                slowest <= 0.5,
                "Slowest request took ",
                "Slowest request took too long: ",
                String.format(Locale.ROOT, "%fs", slowest));
        passed &= verdict(
                deviation <= 0.1, "Stddev is ", "Stddev too high: ", String.format(Locale.ROOT, "%fs", deviation));
        session.println(passed ? "PASS" : "FAIL");
        if (!passed) {
            throw Exit.plain(Exit.ERROR, "");
        }
    }

    private boolean verdict(boolean passed, String pass, String fail, String figure) {
        session.println((passed ? "PASS: " + pass : fail) + figure);
        return passed;
    }

    private void dataScale() {
        double before = residentBytes("before");
        session.println("Start data scale check for work load [" + KEYS.get(load)
                + " key-value pairs, 1024 bytes per key-value, " + CLIENTS.get(load) + " concurrent clients].");
        session.terminal.flush();
        double after;
        try {
            double unused = write(KEYS.get(load), 0, Long.MAX_VALUE, 512, 512);
            after = residentBytes("after");
        } finally {
            cleanUp();
        }
        if (!reportErrors()) {
            throw Exit.plain(Exit.ERROR, "");
        }
        session.println(String.format(
                Locale.ROOT, "PASS: Approximate system memory used : %.2f MB.", (after - before) / (1 << 20)));
    }

    /** Writes random keys, one each {@code interval} nanoseconds at most, and returns the seconds that it took. */
    private double write(long count, long interval, long nanosMax, int keyBytes, int valueBytes) {
        CompletableFuture<Boolean> interrupted = session.terminal.trapSignals();
        Semaphore clients = new Semaphore(CLIENTS.get(load));
        PutRequest.Builder put = PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[valueBytes]));
        long begin = System.nanoTime();
        for (long i = 0; i < count && System.nanoTime() - begin < nanosMax && !interrupted.isDone(); i++) {
            LockSupport.parkNanos(begin + i * interval - System.nanoTime());
            clients.acquireUninterruptibly();
            byte[] key = ByteBuffer.allocate(keyBytes)
                    .putLong(ThreadLocalRandom.current().nextLong())
                    .array();
            long start = System.nanoTime();
            Future<?> unused = session.client()
                    .put(put.setKey(prefix.concat(ByteString.copyFrom(key))).build())
                    .whenComplete((response, failure) -> {
                        record((System.nanoTime() - start) / 1e9, failure);
                        clients.release();
                    });
            session.terminal.progress("writing", i, count);
        }
        clients.acquireUninterruptibly(CLIENTS.get(load));
        return (System.nanoTime() - begin) / 1e9;
    }

    private synchronized void record(double seconds, @Nullable Throwable failure) {
        if (failure != null) {
            errors.merge(session.failure(failure).reason(), 1, Integer::sum);
            return;
        }
        written++;
        sum += seconds;
        sumOfSquares += seconds * seconds;
        slowest = Math.max(slowest, seconds);
    }

    private boolean reportErrors() {
        if (!errors.isEmpty()) {
            session.println("FAIL: too many errors");
            errors.forEach((error, count) -> session.println("FAIL: ERROR(" + error + ") -> " + count));
        }
        return errors.isEmpty();
    }

    private void cleanUp() {
        RangeRequest.Builder range = Keys.rangeOfPrefix(prefix);
        long revision = session.callLongRunning(
                        KVGrpc.getDeleteRangeMethod(),
                        DeleteRangeRequest.newBuilder()
                                .setKey(range.getKey())
                                .setRangeEnd(range.getRangeEnd())
                                .build())
                .getHeader()
                .getRevision();
        if (session.arguments.on("auto-compact")) {
            session.println("Compacting with revision " + revision);
            session.callLongRunning(
                    KVGrpc.getCompactMethod(),
                    CompactionRequest.newBuilder()
                            .setRevision(revision)
                            .setPhysical(true)
                            .build());
            session.println("Compacted with revision " + revision);
        }
        for (String endpoint : session.arguments.on("auto-defrag") ? session.endpoints() : List.<String>of()) {
            session.println("Defragmenting " + GoText.quote(endpoint));
            session.await(session.connect(List.of(endpoint), "")
                    .call(
                            MaintenanceGrpc.getDefragmentMethod(),
                            DefragmentRequest.getDefaultInstance(),
                            CallOptions.DEFAULT));
            session.println("Defragmented " + GoText.quote(endpoint));
        }
    }

    private double residentBytes(String when) {
        String endpoint = session.endpoints().get(0);
        ClientTls tls = session.connection.tls("");
        String url = endpoint.contains("://") ? endpoint : (tls == null ? "http://" : "https://") + endpoint;
        try {
            String page = new Http(tls, session.arguments.duration("command-timeout"), "")
                    .get(url + "/metrics")
                    .body();
            Matcher line = Pattern.compile("(?m)^" + RESIDENT + " ([0-9.e+]+)$").matcher(page);
            if (line.find()) {
                return Double.parseDouble(line.group(1));
            }
        } catch (IOException e) {
            session.println("fetch error: " + e.getMessage());
        }
        session.println("FAIL: Could not read " + RESIDENT + " " + when + " the put operations.");
        throw Exit.plain(Exit.ERROR, "");
    }
}
