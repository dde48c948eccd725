package dev.quoin.server.status;

import dev.quoin.api.status.Problem;
import dev.quoin.api.status.StatusSource;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.server.concurrent.MemberExecutors;
import java.util.concurrent.CompletableFuture;

/** Calls one {@link StatusSource} on a thread of its own, so that a source that hangs or throws affects no other. Any thread. */
final class SourceRunner implements AutoCloseable {
    static final long WAIT_MILLIS = 2_000;
    static final long HUNG_MILLIS = 30_000;

    private final StatusSource source;
    private final MemberExecutors.Pool pool;
    private final MemberExecutors.Timer timer;
    private volatile Report last = Report.EMPTY;

    // Guarded by this.
    private CompletableFuture<Report> answer = CompletableFuture.completedFuture(Report.EMPTY);
    private boolean running;
    private long waitedMillis;

    SourceRunner(StatusSource source, MemberExecutors executors, MemberExecutors.Timer timer) {
        this.source = source;
        this.pool = executors.pool("quoin-status-source", 1, 1);
        this.timer = timer;
    }

    Report last() {
        return last;
    }

    /** Completes with a new report, or with the last one after {@link #WAIT_MILLIS}. Concurrent callers share one call. */
    CompletableFuture<Report> read() {
        CompletableFuture<Report> own = new CompletableFuture<>();
        synchronized (this) {
            if (running) {
                return answer.isDone() ? CompletableFuture.completedFuture(last) : answer;
            }
            running = true;
            waitedMillis = 0;
            answer = own;
        }
        timer.after(WAIT_MILLIS, () -> own.complete(last));
        if (!pool.execute(() -> call(own))) {
            own.complete(last);
        }
        return own;
    }

    /** Counts the time of a running call. */
    synchronized void passed(long millis) {
        waitedMillis += millis;
        if (running && waitedMillis >= HUNG_MILLIS) {
            last = problem("does not return");
        }
    }

    private void call(CompletableFuture<Report> own) {
        // The message of a failure could quote a secret, and other members read the status.
        Report report = SafeCaller.call(
                () -> new Report(source.sections(), source.problems(), source.notes()),
                failure -> problem("failed with " + failure.getClass().getName()));
        synchronized (this) {
            last = report;
            running = false;
        }
        own.complete(report);
    }

    private Report problem(String what) {
        return Report.ofProblem(Problem.Code.STATUS_SOURCE.with(
                "the status source " + source.getClass().getName() + " " + what));
    }

    @Override
    public void close() {
        CompletableFuture<Report> open;
        synchronized (this) {
            open = answer;
        }
        open.complete(last);
        pool.close();
    }
}
