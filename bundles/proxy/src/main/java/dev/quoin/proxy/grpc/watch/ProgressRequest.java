package dev.quoin.proxy.grpc.watch;

import static java.util.Objects.requireNonNull;

import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A client's request for the revision that all watchers of its stream have reached: the lowest that their feeds report.
 * Like a member, the proxy leaves it unanswered while a watcher is behind.
 */
final class ProgressRequest {
    private static final int ROUNDS_MAX = 3;

    private final Set<Watcher> awaited = new HashSet<>();
    private @Nullable ResponseHeader lowest;
    private int rounds;

    /** Asks the feeds. Returns false if a watcher is paused, or if they were asked too often. */
    boolean ask(Collection<Watcher> watchers) {
        if (rounds++ >= ROUNDS_MAX || watchers.stream().anyMatch(watcher -> watcher.feed == null)) {
            return false;
        }
        lowest = null;
        awaited.addAll(watchers);
        watchers.stream()
                .map(watcher -> requireNonNull(watcher.feed))
                .distinct()
                .forEach(Feed::requestProgress);
        return true;
    }

    /** Returns the lowest header once every watcher has reported. */
    @Nullable
    ResponseHeader report(Watcher watcher, ResponseHeader header) {
        if (!awaited.remove(watcher)) {
            return null;
        }
        if (lowest == null || header.getRevision() < lowest.getRevision()) {
            lowest = header;
        }
        return awaited.isEmpty() ? lowest : null;
    }
}
