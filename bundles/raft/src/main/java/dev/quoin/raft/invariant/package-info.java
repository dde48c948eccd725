/** Assertions that stay on, for every package of this bundle. */
@NullMarked
package dev.quoin.raft.invariant;

import org.jspecify.annotations.NullMarked;
