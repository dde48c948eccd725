package dev.quoin.etcdctl.v3;

import dev.quoin.client.Ownership;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.ProcessTree;
import dev.quoin.etcdctl.cli.Terminal;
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

    private static final String NOT_LOST = "";

    private final Ownership owner;
    private final Duration margin;

    /** Completes with the reason of the loss, or with {@link #NOT_LOST} when the command has ended by itself. */
    private final CompletableFuture<String> ended = new CompletableFuture<>();

    private LockGuard(Ownership owner, Duration ttl) {
        this.owner = owner;
        this.margin = ttl.dividedBy(MARGINS_PER_TTL);
    }

    static LockGuard start(Ownership owner, Duration ttl) {
        LockGuard guard = new LockGuard(owner, ttl);
        owner.onLost(reason -> guard.ended.complete(String.valueOf(reason.getDescription())));
        guard.checkLease();
        return guard;
    }

    private void checkLease() {
        long spare = owner.lease().remaining().minus(margin).toNanos();
        if (spare <= 0) {
            ended.complete("the lease could not be renewed in time");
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
        if (!ended.complete(NOT_LOST)) {
            throw Exit.error(Exit.ERROR, "session expired").withDetail(ended.join());
        }
    }

    /** Returns the program's exit code. If the lock is lost meanwhile, it stops the program and throws. */
    int run(Terminal terminal, List<String> program, Map<String, String> variables) {
        if (ended.isDone()) {
            throw Exit.error(Exit.ERROR, "lock lost on init");
        }
        Duration grace = margin.dividedBy(2).compareTo(GRACE_MAX) < 0 ? margin.dividedBy(2) : GRACE_MAX;
        CompletableFuture<ProcessHandle> started = new CompletableFuture<>();
        CompletableFuture<Void> stopped = ended.thenAcceptBothAsync(started, (reason, process) -> {
            if (!reason.equals(NOT_LOST)) {
                ProcessTree.stop(process, grace);
            }
        });
        int code = terminal.execute(program, variables, started::complete);
        // After a pause of this process, the timer may not have run yet.
        checkLease();
        if (ended.complete(NOT_LOST)) {
            return code;
        }
        stopped.join();
        throw Exit.error(Exit.ERROR, "the lock was lost, and the program was stopped: " + ended.join());
    }
}
