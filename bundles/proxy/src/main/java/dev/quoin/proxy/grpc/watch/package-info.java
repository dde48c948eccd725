/**
 * Coalesces watches. Watchers of one range and one caller identity share a {@code Feed}, which is one watch at the cluster.
 *
 * <p>A watcher knows its next revision, so it can leave a feed and join or start another without losing an event. That is
 * how a client that does not read is handled: its watchers are detached until its queue has drained.
 *
 * <p>All state belongs to one thread, the loop.
 */
@NullMarked
package dev.quoin.proxy.grpc.watch;

import org.jspecify.annotations.NullMarked;
