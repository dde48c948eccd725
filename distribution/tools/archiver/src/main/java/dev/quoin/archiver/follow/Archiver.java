package dev.quoin.archiver.follow;

import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Point;
import dev.quoin.archiver.store.RefusedException;
import dev.quoin.client.Client;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Follows a cluster's log into an archive, through failovers, outages and its own restarts. */
public final class Archiver {

    private static final long POLL_MILLIS = 200;
    private static final long RETRY_MILLIS = 1_000;

    private final Client client;
    private final Destination destination;
    private final Settings settings;
    private final Consumer<String> log;
    private final CountDownLatch stop = new CountDownLatch(1);
    private volatile State state = new State(null, 0, 0, 0, "");

    /**
     * What is kept.
     *
     * @param retention every point within this time stays restorable
     */
    public record Settings(Duration baseInterval, Duration retention) {
        public static final Settings DEFAULTS = new Settings(Duration.ofDays(1), Duration.ofDays(7));
    }

    /**
     * How far it is.
     *
     * @param newest the newest point that can be restored; null before there is one
     * @param baseTime that of the newest base, or 0
     * @param problem why it does not get further; empty if it does
     */
    public record State(@Nullable Point newest, long baseTime, long gaps, long failures, String problem) {}

    /** @param log receives progress messages, on any thread */
    public Archiver(Client client, Destination destination, Settings settings, Consumer<String> log) {
        this.client = client;
        this.destination = destination;
        this.settings = settings;
        this.log = log;
    }

    /** Any thread. */
    public State state() {
        return state;
    }

    /** Has {@link #run} store what it has read, and return. Any thread. */
    public void stop() {
        stop.countDown();
    }

    /**
     * Runs until {@link #stop}. A failure of the cluster or the store is logged, and the step repeated.
     *
     * @throws RefusedException if the archive is another cluster's, or no member serves the log to this user
     */
    public void run() throws IOException, InterruptedException {
        try (ArchiveStore store = destination.open();
                LogSource source = new LogSource(client);
                Bases bases = new Bases(destination, settings, log)) {
            Follower follower = null;
            long pause = 0;
            while (!stop.await(pause, TimeUnit.MILLISECONDS)) {
                try {
                    if (follower == null) {
                        follower = new Follower(store, source, bases, log);
                    }
                    pause = follower.advance() ? 0 : POLL_MILLIS;
                    update(follower, bases, bases.problem());
                } catch (RefusedException e) {
                    throw e;
                } catch (IOException e) {
                    update(
                            follower,
                            bases,
                            e instanceof FileSystemException ? e.toString() : String.valueOf(e.getMessage()));
                    pause = RETRY_MILLIS;
                }
            }
            if (follower != null) {
                follower.flush();
            }
        }
    }

    private void update(@Nullable Follower follower, Bases bases, String problem) {
        State before = state;
        if (!problem.equals(before.problem())) {
            log.accept(problem.isEmpty() ? "working again" : problem + "; will try again");
        }
        ArchiveFile base = bases.newest();
        state = new State(
                follower == null || base == null
                        ? before.newest()
                        : follower.stored().max(base.end()),
                base == null ? before.baseTime() : base.time(),
                follower == null ? 0 : follower.gaps(),
                before.failures() + (problem.isEmpty() ? 0 : 1),
                problem);
    }
}
