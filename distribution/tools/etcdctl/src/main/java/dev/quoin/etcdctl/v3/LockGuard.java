package dev.quoin.etcdctl.v3;

import dev.quoin.client.Ownership;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.ProcessTree;
import dev.quoin.etcdctl.cli.Terminal;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Gives a lock or a leadership up when it is lost, or when only a quarter of its lease is left. A program gets half of that quarter
 * to end, so that it is gone before the lease can expire.
 */
final class LockGuard {
    private static final int MARGINS_PER_TTL = 4;

    /** With a long lease, a program whose key was deleted must not run on for long beside the next holder. */
    private static final Duration GRACE_MAX = Duration.ofSeconds(2);

    private static final Status NOT_RENEWED =
            Status.DEADLINE_EXCEEDED.withDescription("the lease could not be renewed in time");

    private final Ownership owner;
    private final Duration margin;

    /** Completes with the reason for giving up, or with {@code OK} when the command has ended by itself. */
    private final CompletableFuture<Status> ended = new CompletableFuture<>();

    private LockGuard(Ownership owner, Duration ttl) {
        this.owner = owner;
        this.margin = ttl.dividedBy(MARGINS_PER_TTL);
    }

    static LockGuard start(Ownership owner, Duration ttl) {
        LockGuard guard = new LockGuard(owner, ttl);
        owner.onLost(guard.ended::complete);
        guard.checkLease();
        return guard;
    }

    private void checkLease() {
        long spare = owner.lease().remaining().minus(margin).toNanos();
        if (spare <= 0) {
            ended.complete(NOT_RENEWED);
        } else if (!ended.isDone()) {
            CompletableFuture.delayedExecutor(spare, TimeUnit.NANOSECONDS, Runnable::run)
                    .execute(this::checkLease);
        }
    }

    /** Whether the cluster has stopped answering renewals, so that a revocation would only delay the exit. */
    boolean isCutOff() {
        return owner.lease().remaining().compareTo(margin) <= 0;
    }

    /** Waits for the signal, and throws if the lock is lost before. */
    void holdUntil(CompletableFuture<Boolean> interrupted) {
        CompletableFuture.anyOf(interrupted, ended).join();
        if (!ended.complete(Status.OK)) {
            throw failure("session expired", "gave up").withDetail(isKnownLost() ? reason() : "");
        }
    }

    /** Returns the program's exit code. If the lock is lost meanwhile, it stops the program and throws. */
    int run(Terminal terminal, List<String> program, Map<String, String> variables) {
        if (ended.isDone()) {
            throw failure("lock lost on init", "the program was not started");
        }
        Duration grace = margin.dividedBy(2).compareTo(GRACE_MAX) < 0 ? margin.dividedBy(2) : GRACE_MAX;
        CompletableFuture<ProcessHandle> started = new CompletableFuture<>();
        CompletableFuture<Void> stopped = ended.thenAcceptBothAsync(started, (reason, process) -> {
            if (!reason.isOk()) {
                ProcessTree.stop(process, grace);
            }
        });
        int code = terminal.execute(program, variables, started::complete);
        // After a pause of this process, the timer may not have run yet.
        checkLease();
        if (ended.complete(Status.OK)) {
            return code;
        }
        stopped.join();
        throw failure("the lock was lost, and the program was stopped: " + reason(), "the program was stopped");
    }

    private Exit failure(String ifLost, String consequence) {
        return Exit.error(
                Exit.ERROR, isKnownLost() ? ifLost : consequence + ", because " + reason() + " and may expire");
    }

    /** A lease that could not be renewed may live on: after an election, the new leader extends every lease. */
    private boolean isKnownLost() {
        return ended.join().getCode() != Status.Code.DEADLINE_EXCEEDED;
    }

    private String reason() {
        return String.valueOf(ended.join().getDescription());
    }
}
