/**
 * Delivers changes to watchers.
 *
 * <p>A watcher is <em>synced</em> when it has been offered every event up to the published revision; the apply thread
 * offers it each new one. A watcher that started in the past, or whose listener refused a batch, is <em>unsynced</em>:
 * it holds no events, only the revision it needs next, and the hub's own thread reads on from there until it is synced
 * again. A compaction waits for it, within the limits of {@code CompactionDelay}.
 */
@NullMarked
package dev.quoin.mvcc.watch;

import org.jspecify.annotations.NullMarked;
