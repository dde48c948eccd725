/**
 * This package takes, sends, receives and installs snapshots and checkpoints.
 *
 * <p>A snapshot from the leader replaces the {@code State} (store, v2 tree, MVCC store) as a whole, so long-lived
 * classes hold a {@code Supplier} of their store, never the store. A snapshot's v2 tree travels beside Raft, in a
 * temporary file ({@code SnapshotTrees}). {@code ReceivedDatabases} and its sinks check a snapshot's checksums, and
 * that its database reaches its index.
 *
 * <h2>Checkpoints</h2>
 *
 * <p>A {@code .snap} file holds only the v2 tree, so a lost backend is rebuilt from a checkpoint, a complete bbolt
 * image at the index of a {@code .snap}, and the log after it. The {@code .snap} and the WAL's snapshot record are
 * written first and the checkpoint after them, so every checkpoint on disk is usable. The WAL is kept back to the
 * newest checkpoint whatever {@code --max-wals} says, while the disk has room ({@code recovery.md} in the manual). An
 * imported etcd database ({@code recovery.md} in the manual) is the first checkpoint. A log with a snapshot of term 1
 * is never taken for the whole history, because {@code snapshot restore} writes such a log.
 *
 * <h2>Importing etcd's database</h2>
 *
 * <p>A database of 32 MiB or more is read once before the member serves. A hard link to it is the first checkpoint, so
 * do not change {@code db.imported} in place. The rest happens while the member serves:
 *
 * <ul>
 *   <li>The checksum scan starts at once. It verifies each record, and compares the keys with those that were read from
 *       the database. If it finds damage, it logs an error, and the member counts as corrupt. The checkpoint and the
 *       WAL still hold all data, so a single member rebuilds its backend at its next start.
 *   <li>After ten seconds the member writes a checkpoint with a SHA-256, which replaces the link.
 * </ul>
 *
 * <p>The checkpoint is written and the backend is compared before the member serves if the database is smaller, if it
 * ends with a SHA-256, or with {@code --scrub-rate=0}. The memory engine also writes its checkpoint first.
 *
 * <h2>Snapshots between members</h2>
 *
 * <p>A follower whose next entry is gone from the leader's log gets a snapshot, pinned between two batches of entries.
 * Where both run Xodus with the same file format ({@code GET /quoin/store} on the peer port), the leader sends the
 * store's files and its key index as they are; damage in them is found by the record checksums, and by a scan that
 * starts at once. Otherwise it sends a bbolt file, which the follower verifies before Raft hears of it. The database,
 * the {@code .snap} file, the WAL record and the hard state become durable in this order; the new store is then filled
 * beside the open one, and the marker is switched. Reads in progress end on the old state, and watchers continue on the
 * new one. A crash leaves the old state, or what the next start needs for the new. {@code SpareCopies} makes room for the
 * transfer on a full disk, and {@code TransferPauses} delays the next one after a failure.
 *
 * <p>The leader keeps the entries after the snapshot in its WAL until the follower has caught up ({@code CommittedLog}).
 */
@NullMarked
package dev.quoin.server.snapshot;

import org.jspecify.annotations.NullMarked;
