package dev.quoin.compat.hardship;

import dev.quoin.compat.hardship.Served.Cell;
import dev.quoin.itests.support.Await;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * One row, on both sides at the same time. Latencies are not compared: etcd has a short time to show what it serves, and Quoin
 * then has a long one to serve the same. A busy machine can therefore hide a difference, but hardly invent one.
 */
final class Trial implements AutoCloseable {

    static final String LINE = "%-40s %-26s %-26s %s";

    /** Requests count from this long after a trouble began: by then members have ended, elected or raised their alarms. */
    private static final long SETTLE_MILLIS = 6_000;

    private static final Duration ETCD_PATIENCE = Duration.ofSeconds(12);
    private static final Duration QUOIN_PATIENCE = Duration.ofSeconds(90);
    private static final long POLL_MILLIS = 200;

    @FunctionalInterface
    interface Action {
        void on(Side side) throws Exception;
    }

    private record Both<T>(T etcd, T quoin) {}

    private final Side etcd;
    private final Side quoin;
    private final Traffic etcdTraffic;
    private final Traffic quoinTraffic;
    private final Consumer<String> table;
    private final List<String> faults = new ArrayList<>();

    Trial(Side etcd, Side quoin, String key, Consumer<String> table) {
        this.etcd = etcd;
        this.quoin = quoin;
        this.table = table;
        etcd.assignRoles();
        quoin.assignRoles();
        etcdTraffic = new Traffic(etcd, key);
        quoinTraffic = new Traffic(quoin, key);
    }

    /** Starts the clients, and waits until both sides serve everything. */
    void begin() {
        long begun = System.nanoTime();
        etcdTraffic.start();
        quoinTraffic.start();
        for (Traffic traffic : List.of(etcdTraffic, quoinTraffic)) {
            Await.until(
                    Await.LIMIT,
                    () -> "all requests before the trouble, not only "
                            + Served.format(traffic.served().since(begun)),
                    () -> traffic.served().since(begun).containsAll(Served.ALL));
        }
    }

    void stage(String name, Action trouble) throws IOException {
        stage(name, ETCD_PATIENCE, trouble);
    }

    /** Begins a trouble, and compares what the members serve during it. */
    void stage(String name, Duration etcdPatience, Action trouble) throws IOException {
        onBoth(etcd, quoin, trouble);
        Await.millis(SETTLE_MILLIS);
        long begun = System.nanoTime();
        // Health is not waited for: etcd's check allows one second, so it fails on slow disks.
        poll(etcdPatience, () -> {
            Set<Cell> cells = etcdTraffic.served().since(begun);
            return Served.ALL.stream()
                    .allMatch(cell -> cells.contains(cell) || ended(cell) || cell.request() == Served.Request.HEALTH);
        });
        Set<Cell> byEtcd = etcdTraffic.served().since(begun);
        byEtcd.removeIf(this::ended);
        poll(QUOIN_PATIENCE, () -> quoinTraffic.served().since(begun).containsAll(byEtcd));
        Set<Cell> byQuoin = quoinTraffic.served().since(begun);
        List<String> missing = Served.ALL.stream()
                .filter(cell -> byEtcd.contains(cell) && !byQuoin.contains(cell))
                .map(cell -> cell.request() + " at " + quoin.members().get(cell.member()) + ": "
                        + quoinTraffic.served().lastError(cell))
                .toList();
        report(name, Served.format(byEtcd), Served.format(byQuoin), missing);
    }

    /** Once two of etcd's members have ended, it is chance which one is left with nothing more to write. */
    private boolean ended(Cell cell) {
        return etcd.members().get(cell.member()).hasExited() || etcd.ended().size() > 1;
    }

    /**
     * Sends requests that etcd serves on a quiet machine. A failed call ends the work. Quoin may time out where etcd does too, but
     * may not refuse.
     */
    void load(String name, Action work) {
        Both<Status> outcome = both(() -> outcome(work, etcd), () -> outcome(work, quoin));
        Status byQuoin = outcome.quoin();
        boolean worse = !byQuoin.isOk() && (outcome.etcd().isOk() || !Calls.isOutage(byQuoin));
        report(
                name,
                outcome.etcd().getCode().name(),
                byQuoin.getCode().name(),
                worse ? List.of(Calls.describe(byQuoin)) : List.of());
    }

    private static Status outcome(Action work, Side side) throws Exception {
        try {
            work.on(side);
            return Status.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus();
        }
    }

    /** Ends the troubles, compares the recoveries and judges Quoin's history. Returns all faults of the row. */
    List<String> finish() throws IOException, InterruptedException {
        Both<Recovery.Step> steps =
                both(new Recovery(etcd, etcdTraffic.served())::run, new Recovery(quoin, quoinTraffic.served())::run);
        boolean recovered = steps.quoin() != Recovery.Step.NOT_RECOVERED;
        boolean worse = !recovered || steps.quoin().compareTo(steps.etcd()) > 0;
        report("recovery", words(steps.etcd()), words(steps.quoin()), worse ? List.of(steps.toString()) : List.of());
        etcdTraffic.close();
        if (recovered) {
            try {
                quoinTraffic.judge();
            } catch (AssertionError e) {
                report("history", "", "forbidden", List.of(String.valueOf(e.getMessage())));
            }
        }
        return faults;
    }

    private static String words(Recovery.Step step) {
        return step.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private void report(String stage, String byEtcd, String byQuoin, List<String> found) {
        table.accept(LINE.formatted("  " + stage, byEtcd, byQuoin, found.isEmpty() ? "" : "FAILED"));
        for (String fault : found) {
            table.accept("    " + fault);
            faults.add(stage + ": " + fault);
        }
    }

    /** Waits for a condition that may never hold. */
    static void poll(Duration limit, BooleanSupplier done) throws IOException {
        long begun = System.nanoTime();
        while (!done.getAsBoolean() && System.nanoTime() - begun < limit.toNanos()) {
            Await.millis(POLL_MILLIS);
        }
    }

    static void onBoth(Side etcd, Side quoin, Action action) {
        both(
                () -> {
                    action.on(etcd);
                    return etcd;
                },
                () -> {
                    action.on(quoin);
                    return quoin;
                });
    }

    private static <T> Both<T> both(Callable<T> onEtcd, Callable<T> onQuoin) {
        FutureTask<T> first = new FutureTask<>(onEtcd);
        FutureTask<T> second = new FutureTask<>(onQuoin);
        new Thread(first, "etcd's side").start();
        second.run();
        return new Both<>(result(first), result(second));
    }

    static <T> T result(Future<T> task) {
        try {
            return task.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof StatusRuntimeException failedCall) {
                throw failedCall;
            }
            throw new AssertionError(e.getCause());
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() {
        etcdTraffic.close();
        quoinTraffic.close();
    }
}
