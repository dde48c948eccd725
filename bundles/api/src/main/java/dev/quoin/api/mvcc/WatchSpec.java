package dev.quoin.api.mvcc;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The keys and events that a new watcher subscribes to.
 *
 * @param watchId the requested ID, or 0 to let the stream assign one
 * @param key the key to watch, or the start of the range
 * @param end the exclusive end of the range; null watches only {@code key}, and an empty value watches all keys from
 *     {@code key} on
 * @param startRevision the first revision to report, or 0 to start with the next change
 * @param withoutPuts whether put events are left out
 * @param withoutDeletes whether delete events are left out
 * @param previous whether each event includes the key-value as it was before the change
 */
public record WatchSpec(
        long watchId,
        ByteString key,
        @Nullable ByteString end,
        long startRevision,
        boolean withoutPuts,
        boolean withoutDeletes,
        boolean previous) {}
