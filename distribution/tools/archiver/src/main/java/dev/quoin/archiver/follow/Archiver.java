package dev.quoin.archiver.follow;

import dev.quoin.api.env.Clock;
import dev.quoin.archiver.encryption.PublicKey;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.archiver.store.Point;
import dev.quoin.archiver.store.RefusedException;
import dev.quoin.client.Client;
import dev.quoin.env.SystemClock;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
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
    private volatile State state = new State(null, 0, 0, 0, 0, "");

    /**
     * What is kept.
     *
     * @param retention every point within this time stays restorable; null for the one that the archive has
     * @param acceptedCluster the ID of a cluster that may continue another's archive in a new timeline, or 0
     * @param key encrypts the bases and segments; null for none, which an encrypted archive refuses
     */
    public record Settings(
            Duration baseInterval,
            @Nullable Duration retention,
            long acceptedCluster,
            @Nullable PublicKey key) {
        private static final Duration DEFAULT_RETENTION = Duration.ofDays(7);
        public static final Settings DEFAULTS = new Settings(Duration.ofDays(1), DEFAULT_RETENTION);

        public Settings(Duration baseInterval, @Nullable Duration retention) {
            this(baseInterval, retention, 0);
        }

        public Settings(Duration baseInterval, @Nullable Duration retention, long acceptedCluster) {
            this(baseInterval, retention, acceptedCluster, null);
        }

        public Settings encryptedWith(@Nullable PublicKey publicKey) {
            return new Settings(baseInterval, retention, acceptedCluster, publicKey);
        }

        long retentionMillis(Manifest manifest) {
            if (retention != null) {
                return retention.toMillis();
            }
            return manifest.retention() > 0 ? manifest.retention() : DEFAULT_RETENTION.toMillis();
        }
    }

    /**
     * How far it is.
     *
     * @param newest the newest point that can be restored; null before there is one
     * @param baseTime that of the newest base, or 0
     * @param timeline the one that is written; 0 before that is known
     * @param problem why it does not get further; empty if it does
     */
    public record State(
            @Nullable Point newest, long baseTime, int timeline, long gaps, long failures, String problem) {}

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
     * @throws RefusedException if the archive is another cluster's, if it is encrypted and the settings have no key, if another
     *     archiver takes over its bucket, or if no member serves the log to this user
     */
    public void run() throws IOException, InterruptedException {
        try (Run run = new Run(
                new SystemClock(), Executors.newSingleThreadExecutor(task -> new Thread(task, "archive-base")))) {
            long pause = 0;
            while (!stop.await(pause, TimeUnit.MILLISECONDS)) {
                pause = run.step();
            }
            run.finish();
        }
    }

    /** The steps of {@link #run}, and what they hold open. One thread. */
    final class Run implements AutoCloseable {
        private final Clock clock;
        private final ArchiveStore store;
        private final LogSource source;
        private final Bases bases;
        private final Pruner pruner;
        private @Nullable Follower follower;

        /** @param background runs one task at a time; {@link #close} shuts it down */
        Run(Clock clock, ExecutorService background) throws IOException {
            this.clock = clock;
            store = destination.open();
            source = new LogSource(client);
            bases = new Bases(destination, settings, background, clock, log);
            pruner = new Pruner(destination, background, log);
        }

        /** Returns the milliseconds to wait before the next step. */
        long step() throws RefusedException, InterruptedException {
            try {
                if (follower == null) {
                    follower = new Follower(store, destination, source, bases, settings, clock, log);
                }
                long pause = follower.advance(pruner) ? 0 : POLL_MILLIS;
                update(follower, bases, bases.problem());
                return pause;
            } catch (RefusedException e) {
                throw e;
            } catch (IOException e) {
                update(
                        follower,
                        bases,
                        e instanceof FileSystemException ? e.toString() : String.valueOf(e.getMessage()));
                return RETRY_MILLIS;
            }
        }

        /** Stores what was read. */
        void finish() throws IOException {
            if (follower != null) {
                follower.flush(true);
            }
        }

        @Override
        public void close() throws IOException {
            try (store;
                    source) {
                bases.close();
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
                follower == null || base == null || follower.stored().time() == 0
                        ? before.newest()
                        : follower.stored().max(new Point(base.last(), base.revision(), 0)),
                base == null ? before.baseTime() : base.time(),
                follower == null ? 0 : follower.timeline(),
                follower == null ? 0 : follower.gaps(),
                before.failures() + (problem.isEmpty() ? 0 : 1),
                problem);
    }
}
