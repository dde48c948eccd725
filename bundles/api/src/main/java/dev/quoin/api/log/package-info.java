/**
 * Reading committed entries back from the write-ahead log, so that the heap need not hold them.
 *
 * <p>The {@code wal} bundle provides {@link dev.quoin.api.log.LogReaders}. The {@code server} bundle reads through it, and
 * passes the entries to Raft through a {@link dev.quoin.api.log.LogSource}. Both are optional: a member whose log cannot
 * be read, or whose Raft does not ask for entries, sends snapshots to the followers that lag.
 */
@Version("1.0.1")
@NullMarked
package dev.quoin.api.log;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.versioning.Version;
