/** Copying a store to a new directory while it serves: backend switches and defragmentation. */
@NullMarked
package dev.quoin.backend.migration;

import org.jspecify.annotations.NullMarked;
