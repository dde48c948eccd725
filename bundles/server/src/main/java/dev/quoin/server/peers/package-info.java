/**
 * This package connects the member to the peer transport, through which it sends and receives Raft messages and
 * snapshots.
 */
@NullMarked
package dev.quoin.server.peers;

import org.jspecify.annotations.NullMarked;
