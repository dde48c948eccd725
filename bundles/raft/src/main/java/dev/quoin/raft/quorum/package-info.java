/** Quorum arithmetic on immutable sets of ids: the index that a majority has stored, and the result of an election. */
@NullMarked
package dev.quoin.raft.quorum;

import org.jspecify.annotations.NullMarked;
