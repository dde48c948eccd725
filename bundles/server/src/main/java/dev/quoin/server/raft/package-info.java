/**
 * This package drives Raft on three threads. The Raft thread owns the state machine, and does no I/O unless this member
 * is the only voter. The WAL thread makes entries durable. The apply thread applies committed entries to the store.
 */
@NullMarked
package dev.quoin.server.raft;

import org.jspecify.annotations.NullMarked;
