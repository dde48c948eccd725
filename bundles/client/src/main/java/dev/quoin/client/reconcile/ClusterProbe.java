package dev.quoin.client.reconcile;

import dev.quoin.client.connection.Calls;
import dev.quoin.client.connection.DelayedTask;
import io.grpc.CallOptions;
import io.grpc.Status;
import java.time.Duration;
import java.util.function.Consumer;

/** Finds out whether the cluster serves by a linearizable read. An open connection says little: it may end at a proxy. */
public final class ClusterProbe extends Reconciler {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final long TIMEOUT_MILLIS_MAX = 5000;

    private final Consumer<Status> onResult;
    private final Runnable onEnd;
    private final DelayedTask pause;

    /** Creates a probe whose callbacks run on the event loop. The result is {@code OK} while the cluster serves. */
    public ClusterProbe(Store store, Consumer<Status> onResult, Runnable onEnd) {
        super(store);
        this.onResult = onResult;
        this.onEnd = onEnd;
        pause = new DelayedTask(store.transport, this::wake);
    }

    @Override
    protected void step() {
        if (pause.isScheduled()) {
            return;
        }
        long millis = Math.min(TIMEOUT_MILLIS_MAX, store.connection.settings.failoverTimeout.toMillis());
        // The deadline is later than the end of the failover, whose status says why there is no connection.
        CallOptions options = Calls.withTimeout(INTERVAL.plusMillis(millis));
        await(store.connection.checkOnLoop(store.channel, options), this::checked, failure -> {
            // The user may lack the permission or be at a rate limit, or the read may have waited behind the client's
            // other calls.
            if (failure.getCode() == Status.Code.PERMISSION_DENIED
                    || failure.getCode() == Status.Code.RESOURCE_EXHAUSTED
                    || (failure.getCode() == Status.Code.DEADLINE_EXCEEDED
                            && store.connection.endpoints.haveServedWithin(INTERVAL))) {
                answered();
            } else {
                backOff(failure);
                onResult.accept(failure);
            }
        });
    }

    private void checked(boolean conclusive) {
        if (conclusive) {
            answered();
        }
    }

    private void answered() {
        resetBackoff();
        pause.schedule(INTERVAL.toNanos());
        onResult.accept(Status.OK);
    }

    /** Any thread may call this. */
    public void close() {
        submit(this::finish);
    }

    @Override
    protected void finished() {
        pause.cancel();
        onEnd.run();
    }
}
