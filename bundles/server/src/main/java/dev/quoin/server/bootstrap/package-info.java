/**
 * This package opens a data directory. It bootstraps or joins a cluster, repairs the log, and imports etcd's database.
 *
 * <h2>Choosing the data</h2>
 *
 * <p>{@code StoragePlanner} decides which copy of the data is current ({@code bundles/server/DATA-DIRECTORY.md}),
 * for the member and for {@code etcdutl}. {@code StoreReplacement} builds a new store beside the old one,
 * verifies it, switches once the WAL has opened on it, and deletes last. Only malformed content or a failed checksum is
 * damage; any other error stops the start. What must outlast the backend is in one versioned state file.
 *
 * <h2>Refused states</h2>
 *
 * <p>A start that is refused leaves the directory as it was. The cluster version and authentication are checked before an
 * import or a repair, and v2 data before a forced new cluster. For the refusals that come later, {@code Takeover} renames etcd's database only
 * when the member begins to run, and {@code StartRollback} removes what a first start has created.
 *
 * <p>{@code StateChecks} decides whether the member may run with a state. It checks the directory at the start, and
 * what comes from a leader at these moments:
 *
 * <ul>
 *   <li>A cluster version above the level is refused in a snapshot before the store is replaced, and in entries once
 *       the member has caught up.
 *   <li>Authentication without the auth bundle is refused in a snapshot before the store is replaced. The applier
 *       refuses the first entry that changes it.
 *   <li>v2 data that {@code --v2-deprecation} disallows is refused in a snapshot before Raft accepts it. From level 3.6
 *       on it is also refused in entries, when the member has caught up.
 * </ul>
 *
 * <h2>Repairing the WAL</h2>
 *
 * <p>A starting member skips a damaged record in the middle of the log if all of these hold:
 *
 * <ul>
 *   <li>the frame's length, its padding and the length inside the record agree, and the segment's head is whole;
 *   <li>the stored checksum picks up behind it: the next record continues the damaged one's stored value (then the
 *       damaged one is lost), or the value computed over its data (then only its checksum was damaged, and nothing is
 *       lost);
 *   <li>an intact state follows the damage, or term and vote would be unknown;
 *   <li>no change of membership may be lost: the snapshot's configuration and the remaining changes give the one in the
 *       backend's buckets; and there are no keys of the v2 API, which are in no backend;
 *   <li>the term of the entry at the backend's durable consistent index is known.
 * </ul>
 *
 * <p>An entry behind the damage at index k replaces all from k on, so what is in doubt is below k; with no entry behind
 * it, each damaged record may have been one. Where all that is in doubt is at or below the consistent index, nothing is
 * lost. Then a checkpoint and a {@code .snap} at that index are made durable, and a new segment takes the place of the
 * log: crc, metadata, the snapshot's mark, the entries after it, the state. Its name has the snapshot's index. The old
 * segments are kept as {@code *.wal.broken}. A crash in between leaves both, and the next start goes on from the
 * snapshot.
 *
 * <p>Where entries above the consistent index are in doubt, and other members vote, the new segment begins behind the
 * snapshot with no entries, and with the consistent index for its commit index. Before that, the position of the last
 * lost entry is made durable as {@code lost-entries} in the state file ({@code bundles/server/DATA-DIRECTORY.md}).
 *
 * <p>The field is cleared when the durable log reaches that position or a later term. Until then the member
 * acknowledges only what its new log holds, and follows the rules for lost entries below. If the member is the only
 * voter, or its backend does not record the membership, it refuses to start. The error names the remedies: copy the WAL
 * file back from a backup, remove the member from its cluster and add it again, or restore a snapshot.
 *
 * <h2>Lost entries</h2>
 *
 * <p>Where a damaged WAL loses acknowledged entries, the member records the position of the last one in the state file
 * and restarts its log behind the backend. Until the log is as up to date again, it does not campaign and votes only
 * for logs that reach that position, so no committed entry can be voted away. An etcd leader from 3.6 on resends those
 * entries only after the next election. The damaged segments are kept. A member whose backend is ahead of its WAL
 * follows the same rule; a single voter continues its log from a snapshot of the backend.
 *
 * <h2>Saving the key index</h2>
 *
 * <p>The index of a store with at least 16 MiB in use is saved in the background: soon after a start, after each
 * compaction, and when the store has grown by 16 MiB or by the index's heap, whichever is more, or the index has grown
 * by an eighth of that. Each save is followed by a pause of 20 times its duration. A member that stops saves the index
 * after a compaction or half of that growth. It gives up after 4 s, and keeps the earlier file. No save leaves less
 * than 256 MiB of disk free. The index of a smaller store is saved only for a restart within one process.
 *
 * <p>A member that restarts inside its process saves its key index ({@code KeptIndex}), so that the next start need not
 * read every record; {@code IndexSaver} also saves a large store's index for later processes.
 */
@NullMarked
package dev.quoin.server.bootstrap;

import org.jspecify.annotations.NullMarked;
