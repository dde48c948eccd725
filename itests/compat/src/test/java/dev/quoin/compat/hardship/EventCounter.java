package dev.quoin.compat.hardship;

import dev.quoin.itests.support.Await;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts the events of many watch streams. Thread-safe. */
final class EventCounter implements StreamObserver<WatchResponse> {

    private final AtomicInteger events = new AtomicInteger();
    private final CompletableFuture<Status> failure = new CompletableFuture<>();

    /** Waits for exactly this many events. Otherwise throws the status of the first stream that ended. */
    void await(int expected) {
        Await.until(
                Await.LIMIT,
                () -> expected + " events, not only " + events,
                () -> failure.isDone() || events.get() >= expected);
        if (events.get() != expected) {
            throw failure.getNow(Status.DATA_LOSS)
                    .augmentDescription(events + " of " + expected + " events")
                    .asRuntimeException();
        }
    }

    @Override
    public void onNext(WatchResponse response) {
        events.addAndGet(response.getEventsCount());
        if (response.getCanceled()) {
            failure.complete(Status.CANCELLED.withDescription(response.getCancelReason()));
        }
    }

    @Override
    public void onError(Throwable error) {
        failure.complete(Status.fromThrowable(error));
    }

    @Override
    public void onCompleted() {
        failure.complete(Status.CANCELLED.withDescription("the stream ended"));
    }
}
