/** The transfer of snapshots between members, by {@code POST /raft/snapshot}. */
@NullMarked
package dev.quoin.peer.snapshot;

import org.jspecify.annotations.NullMarked;
