package dev.quoin.server.integrity;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.CorruptRecordException;
import dev.quoin.api.backend.DamagedStoreException;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.env.Clock;
import dev.quoin.api.metrics.Counter;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.mvcc.StoredWalk;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.server.config.ScrubSettings;
import dev.quoin.server.proposal.Workers;
import dev.quoin.server.raft.RaftLoop;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background checksum scan. It reads the whole store at a limited rate, verifies each record's checksum, and compares the
 * key-values with the running hash in memory. That finds damage in rarely read data while other members still have an intact
 * copy.
 *
 * <p>A finding is read a second time, and then reported to {@link Fencing#damaged}.
 */
public final class Scrub implements Runnable {

    /** How often a piece is read. */
    public static final long INTERVAL_MILLIS = 250;

    private static final Logger LOG = LoggerFactory.getLogger(Scrub.class);
    private static final long FIRST_ROUND_MILLIS_MAX = TimeUnit.MINUTES.toMillis(10);
    private static final long RETRY_NANOS_MIN = TimeUnit.SECONDS.toNanos(10);

    private final Stored stored;
    private final RaftLoop loop;
    private final Workers workers;
    private final Clock clock;
    private final Fencing fencing;
    private final long pieceBytes;
    private final long roundNanos;
    private final Counter bytesRead;
    private final Counter rounds;
    private final AtomicBoolean running = new AtomicBoolean();

    // Touched only by the thread that has set running.
    private @Nullable BucketWalk buckets;
    private @Nullable StoredWalk walk;
    private long nextRoundNanos;
    private boolean suspected;

    /** The pause after the last round if it was aborted, else 0. */
    private long retryNanos;

    private volatile String damage = "";
    private volatile String unreadable = "";
    private volatile boolean wanted;

    public record Stored(Supplier<StateStore> store, Supplier<MvccStore> keyValues) {}

    public Scrub(
            Stored stored,
            RaftLoop loop,
            Workers workers,
            Clock clock,
            Meters meters,
            Fencing fencing,
            ScrubSettings pace) {
        this.stored = stored;
        this.loop = loop;
        this.workers = workers;
        this.clock = clock;
        this.fencing = fencing;
        this.pieceBytes = Math.max(1, pace.bytesPerSecond() * INTERVAL_MILLIS / 1_000);
        this.roundNanos = TimeUnit.MILLISECONDS.toNanos(pace.roundMillis());
        this.nextRoundNanos =
                clock.nanos() + TimeUnit.MILLISECONDS.toNanos(Math.min(pace.roundMillis(), FIRST_ROUND_MILLIS_MAX));
        this.bytesRead =
                meters.counter("quoin_server_scrub_bytes_total", "The total number of bytes verified by the scrub.");
        this.rounds = meters.counter("quoin_server_scrub_rounds_total", "The total number of completed scrub rounds.");
        meters.gauge(
                "quoin_server_scrub_damaged",
                "1 if the scrub has found corrupt data. 0 otherwise.",
                () -> damage.isEmpty() ? 0 : 1);
    }

    /** Describes the damage, or the error that keeps aborting the rounds; empty if there is neither. Any thread. */
    public String damage() {
        return damage.isEmpty() ? unreadable : damage;
    }

    /** Starts a new round as soon as the current one ends. Any thread. */
    public void again() {
        wanted = true;
    }

    /** Reads the next piece, or starts a round if one is due, unless a piece is still being read. Does not block. */
    @Override
    public void run() {
        if (!damage.isEmpty() || !running.compareAndSet(false, true)) {
            return;
        }
        if (walk != null) {
            read();
        } else if (wanted || clock.nanos() - nextRoundNanos >= 0) {
            begin();
        } else {
            running.set(false);
        }
    }

    private void begin() {
        wanted = false;
        nextRoundNanos = clock.nanos() + roundNanos;
        loop.betweenApplies(() -> {
            walk = stored.keyValues().get().walk();
            buckets = new BucketWalk(stored.store());
            read();
        });
    }

    private void read() {
        if (!workers.maintain(this::readOrAbort)) {
            running.set(false);
        }
    }

    private void readOrAbort() {
        try {
            SafeCaller.run(this::readPiece, this::abort);
        } finally {
            running.set(false);
        }
    }

    private void readPiece() throws BackendException {
        BucketWalk first = buckets;
        StoredWalk second = walk;
        try {
            long bytes = first == null ? 0 : first.read(pieceBytes);
            if (bytes == 0) {
                buckets = null;
                bytes = second == null ? 0 : second.read(pieceBytes);
            }
            bytesRead.add(bytes);
            if (bytes == 0 && second != null) {
                finish(second.difference());
            }
        } catch (CorruptRecordException | DamagedStoreException e) {
            found(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Starts another round after a pause that doubles. An I/O error is not damage and fences no member. The first failure is
     * only logged, because a snapshot may have replaced the store.
     */
    private void abort(Throwable failure) {
        LOG.atWarn().setCause(failure).log("aborted a scrub round");
        if (retryNanos > 0) {
            unreadable = "the store cannot be read completely; check the disk and the member's log";
        }
        walk = null;
        retryNanos = Math.min(roundNanos, Math.max(RETRY_NANOS_MIN, 2 * retryNanos));
        nextRoundNanos = clock.nanos() + retryNanos;
    }

    private void finish(@Nullable String difference) {
        retryNanos = 0;
        unreadable = "";
        walk = null;
        rounds.increment();
        if (difference != null) {
            found(difference);
        } else {
            suspected = false;
            LOG.info("finished a scrub round; no corruption found");
        }
    }

    /** A first finding may be an error in memory rather than on disk, so the data is read again before it is reported. */
    private void found(String what) {
        if (!suspected) {
            suspected = true;
            LOG.atWarn().addKeyValue("finding", what).log("the scrub found a possible corruption; reading it again");
            if (walk == null) {
                nextRoundNanos = clock.nanos();
            }
            return;
        }
        damage = what;
        walk = null;
        LOG.atError().addKeyValue("finding", what).log("the scrub found corrupt data");
        fencing.damaged("this member's stored data is corrupt: " + what);
    }
}
