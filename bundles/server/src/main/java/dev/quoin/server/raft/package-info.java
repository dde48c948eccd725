/**
 * This package drives Raft on three threads. The Raft thread owns the state machine, and does no I/O unless this member
 * is the only voter. The WAL thread makes entries durable. The apply thread applies committed entries to the store.
 *
 * <p>The WAL has its own thread so that a leader with a stalled disk can still transfer leadership. Raft has its own so
 * that no event loop runs consensus code or holds its locks. A single voter has no member to transfer to, so it writes
 * the log and applies small batches on Raft's thread, and answers linearizable reads at once.
 *
 * <h2>Old entries</h2>
 *
 * <p>Raft's log on the heap is the unapplied end and a cache. {@code CommittedLog} decides what leaves it, and keeps a
 * checksum of each block that does. {@code WalSource} reads such blocks back on a fourth thread. At a start,
 * {@code LogReplay} applies the entries that are too old for the cache without Raft.
 *
 * <h2>New entries</h2>
 *
 * <p>{@code UnappliedLog} counts each entry from its proposal until it is applied; the store's batches count it from then on.
 * {@code LogRoom} makes proposals wait while that share is full. {@code UncommittedLog} keeps entries in the WAL if a member gets, or
 * starts with, more uncommitted ones than its share.
 *
 * <h2>Replication and batching</h2>
 *
 * <p>Appends are sent during the fsync, acks and votes after it. A hard state that only moves the commit index is
 * written with the next synced write, or without a sync at the next heartbeat; a single voter records the commit in the
 * same write as the entry. The leader sends a new commit index to each follower at once: with the entries that are
 * waiting, or else in an empty append. No write, read or watch event waits for a timer.
 */
@NullMarked
package dev.quoin.server.raft;

import org.jspecify.annotations.NullMarked;
