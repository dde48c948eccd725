package dev.quoin.limits;

import com.google.protobuf.ByteString;
import dev.quoin.api.mvcc.DuplicateWatchIdException;
import dev.quoin.api.mvcc.EmptyWatchRangeException;
import dev.quoin.api.mvcc.WatchEvents;
import dev.quoin.api.mvcc.WatchListener;
import dev.quoin.api.mvcc.WatchSpec;
import dev.quoin.api.mvcc.WatchStream;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.mvccpb.Event;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The size of one prefix: counted once, and then kept by a watcher. Whenever the watcher cannot tell a change, the prefix is
 * counted again, and the last size stands meanwhile. {@link #size} is for any thread, the rest for one.
 *
 * <p>A prefix is counted when its limit is set, when the member or the bundle starts, and after a snapshot or a
 * compaction has overtaken the watcher. The first count begins at zero. A prefix can overshoot by what is written
 * during a count, and a change of more than 4 MiB in one revision is also counted with a delay.
 */
final class PrefixUsage implements AutoCloseable {
    /** Without a watcher, counting takes at most one part in so many of the time. */
    private static final int PAUSE_FACTOR = 10;

    private static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

    private final LocalKeys keys;
    private final ByteString prefix;
    private volatile Tally published = new Tally();
    private @Nullable WatchStream stream;
    private long countedRevision;
    private long nextCountNanos = System.nanoTime();

    PrefixUsage(LocalKeys keys, ByteString prefix) {
        this.keys = keys;
        this.prefix = prefix;
    }

    Size size() {
        return published.size;
    }

    /** Recomputes the prefix's usage unless its watcher is keeping it current. To be called regularly. */
    void refresh(BooleanSupplier canceled) throws MemberException {
        if (stream != null && !published.lost) {
            return;
        }
        close();
        Tally tally = new Tally();
        WatchStream opened;
        try {
            opened = keys.member().watches().open(tally, () -> tally.lost = true);
        } catch (MemberException refused) {
            // A learner has no watchers. It takes no writes either, so its count only serves the page and the metrics.
            if (keys.revision() != countedRevision && System.nanoTime() - nextCountNanos >= 0) {
                count(tally, canceled);
            }
            return;
        }
        try {
            count(tally, canceled);
            opened.create(new WatchSpec(0, prefix, LocalKeys.end(prefix), countedRevision + 1, false, false, true));
            stream = opened;
        } catch (DuplicateWatchIdException | EmptyWatchRangeException e) {
            throw new IllegalStateException("the only watcher of a stream, on a prefix, was refused", e);
        } finally {
            if (stream == null) {
                opened.close();
            }
        }
    }

    private void count(Tally tally, BooleanSupplier canceled) throws MemberException {
        long began = System.nanoTime();
        countedRevision = keys.scan(prefix, 0, canceled, keyValue -> tally.add(Size.of(keyValue)));
        published = tally;
        long now = System.nanoTime();
        nextCountNanos = now + Math.max(PAUSE_NANOS_MIN, PAUSE_FACTOR * (now - began));
    }

    @Override
    public void close() {
        if (stream != null) {
            stream.close();
            stream = null;
        }
    }

    /** One count and the changes since. The store calls it while it applies, so it only adds. */
    private static final class Tally implements WatchListener {
        volatile Size size = Size.ZERO;
        volatile boolean lost;

        synchronized void add(Size change) {
            size = size.plus(change);
        }

        @Override
        public boolean offer(long watchId, WatchEvents batch) {
            Size change = Size.ZERO;
            for (Event event : batch.events()) {
                boolean put = event.getType() == Event.EventType.PUT;
                if (event.hasPrevKv()) {
                    change = change.minus(Size.of(event.getPrevKv()));
                } else if (!put || event.getKv().getVersion() > 1) {
                    // A compaction has taken the previous value.
                    lost = true;
                    return true;
                }
                change = put ? change.plus(Size.of(event.getKv())) : change;
            }
            add(change);
            return true;
        }

        @Override
        public void compacted(long watchId, long compactRevision) {
            lost = true;
        }
    }
}
