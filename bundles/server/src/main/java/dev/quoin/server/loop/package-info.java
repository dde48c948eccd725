/**
 * The three threads of a member. Raft's thread owns the state machine, and does no I/O unless this member is the only
 * voter. The log's thread makes entries durable. The apply thread applies committed entries to the store.
 */
@NullMarked
package dev.quoin.server.loop;

import org.jspecify.annotations.NullMarked;
