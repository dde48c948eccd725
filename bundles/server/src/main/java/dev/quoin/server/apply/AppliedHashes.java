package dev.quoin.server.apply;

import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.mvcc.RunningHash;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@link RunningHash} after each of the last {@value #KEPT_MAX} entries, and after as many entries whose index is a
 * multiple of {@value #EVERY}, so that members with different applied indexes can compare the same entry.
 */
public final class AppliedHashes {

    static final int EVERY = 256;
    static final int KEPT_MAX = 1024;

    private final Supplier<MvccStore> store;
    private final @Nullable Applied[] newest = new @Nullable Applied[KEPT_MAX];
    private final @Nullable Applied[] sparse = new @Nullable Applied[KEPT_MAX];
    private long last;

    public record Applied(long index, RunningHash hash) {}

    public AppliedHashes(Supplier<MvccStore> store) {
        this.store = store;
    }

    /** Records the hash; the entry at {@code index} must be the last one applied. The apply thread. */
    public void applied(long index) {
        Applied now = new Applied(index, store.get().runningHash());
        synchronized (this) {
            newest[(int) (index % KEPT_MAX)] = now;
            if (index % EVERY == 0) {
                sparse[(int) (index / EVERY % KEPT_MAX)] = now;
            }
            last = index;
        }
    }

    /** The last index that was recorded, 0 before the first. */
    public synchronized long last() {
        return last;
    }

    /** The hash after an entry, or null if it is not kept. */
    public synchronized @Nullable Applied at(long index) {
        Applied found = newest[(int) (index % KEPT_MAX)];
        if (found == null || found.index() != index) {
            found = index % EVERY == 0 ? sparse[(int) (index / EVERY % KEPT_MAX)] : null;
        }
        return found != null && found.index() == index ? found : null;
    }

    /**
     * An entry that other members probably keep too: the last multiple of {@value #EVERY} if it is above {@code after}, else
     * the last entry.
     */
    public synchronized @Nullable Applied comparable(long after) {
        long multiple = last - last % EVERY;
        return multiple > after && at(multiple) != null ? at(multiple) : at(last);
    }
}
