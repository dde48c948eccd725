package dev.quoin.proxy.grpc.call;

import io.grpc.Status;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Small operations on futures and on the statuses that they fail with. */
public final class Futures {
    private static final Logger LOG = LoggerFactory.getLogger(Futures.class);

    private Futures() {}

    /** Runs an action with the result or with the failure; the other is null. */
    public static <T> void onDone(CompletableFuture<T> future, BiConsumer<T, Throwable> action) {
        var unused = future.whenComplete(logged(action));
    }

    /** As {@link #onDone}, on an executor. */
    public static <T> void onDone(CompletableFuture<T> future, Executor executor, BiConsumer<T, Throwable> action) {
        var unused = future.whenCompleteAsync(logged(action), executor);
    }

    /** Logs an exception of the action, which would otherwise end in a future that is never read. */
    private static <T> BiConsumer<T, Throwable> logged(BiConsumer<T, Throwable> action) {
        return (result, failure) -> {
            try {
                action.accept(result, failure);
            } catch (RuntimeException e) {
                LOG.error("failed to handle a response of the cluster", e);
            }
        };
    }

    /** Completes after a delay. */
    public static CompletableFuture<Void> after(ScheduledExecutorService timer, long millis) {
        CompletableFuture<Void> elapsed = new CompletableFuture<>();
        var unused = timer.schedule(() -> elapsed.complete(null), millis, TimeUnit.MILLISECONDS);
        return elapsed;
    }

    /** A status as Go prints it. etcd's client compares the reason of a canceled watch with such texts. */
    public static String describe(Status status) {
        StringBuilder code = new StringBuilder();
        for (String word : status.getCode().name().split("_", -1)) {
            code.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
        }
        return "rpc error: code = " + code + " desc = " + Objects.toString(status.getDescription(), "");
    }

    public static boolean isNoLeader(Status status) {
        return "etcdserver: no leader".equals(status.getDescription());
    }
}
