package dev.quoin.archiver.follow;

import dev.quoin.api.env.Clock;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.Timeline;
import dev.quoin.client.Client;
import dev.quoin.rpc.etcdserverpb.HashKVRequest;
import dev.quoin.rpc.etcdserverpb.HashKVResponse;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.grpc.CallOptions;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Asks the cluster for the hash of its keys, for at most a hundredth of the time: a member reads its whole history for it. */
final class Hashes {

    private static final int PAUSE_FACTOR = 100;
    private static final long RETRY_NANOS = Duration.ofSeconds(10).toNanos();
    private static final int CALL_MINUTES_MAX = 30;

    private final Clock clock;
    private @Nullable CompletableFuture<TimedResponse> call;
    private @Nullable Client asked;
    private long callBase;
    private long notBefore;
    private Timeline.@Nullable Hash recorded;

    private record TimedResponse(HashKVResponse response, long nanos) {}

    Hashes(Timeline.@Nullable Hash recorded, Clock clock) {
        this.clock = clock;
        notBefore = clock.nanos();
        this.recorded = recorded;
    }

    /** The newest hash whose state the stored log reaches. */
    Timeline.@Nullable Hash recorded() {
        return recorded;
    }

    /** Whether a call has ended. A response to a request that is sent afterwards then covers its state. */
    boolean answered() {
        return call != null && call.isDone();
    }

    void askIfDue(Client member, ArchiveFile base, long revision) {
        if (call != null && !member.equals(asked) && call.cancel(true)) {
            // The member that was asked has failed, and may never answer.
            reset();
        }
        boolean newBase = recorded == null || recorded.base() != base.last();
        if (call == null
                && (newBase || Objects.requireNonNull(recorded).revision() < revision)
                && clock.nanos() - notBefore >= 0) {
            // The member works in real time, also where the clock is simulated and jumps by days.
            long began = System.nanoTime();
            asked = member;
            callBase = base.last();
            CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(CALL_MINUTES_MAX, TimeUnit.MINUTES);
            call = member.call(MaintenanceGrpc.getHashKVMethod(), HashKVRequest.getDefaultInstance(), options)
                    .thenApply(response -> new TimedResponse(response, System.nanoTime() - began));
        }
    }

    /** The stored log has reached the state of the answer. */
    void accept() {
        CompletableFuture<TimedResponse> ended = Objects.requireNonNull(call);
        call = null;
        if (ended.isCompletedExceptionally()) {
            notBefore = clock.nanos() + RETRY_NANOS;
            return;
        }
        HashKVResponse response = ended.join().response();
        notBefore = clock.nanos() + PAUSE_FACTOR * ended.join().nanos();
        recorded = new Timeline.Hash(
                callBase,
                response.getHeader().getRevision(),
                response.getCompactRevision(),
                Integer.toUnsignedLong(response.getHash()));
    }

    /** Forgets a call whose state may be in a gap or another timeline, and asks again as soon as there is a base. */
    void reset() {
        call = null;
        notBefore = clock.nanos();
    }
}
