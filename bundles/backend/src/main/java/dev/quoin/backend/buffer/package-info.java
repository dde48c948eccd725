/** Transactions buffered in memory, and the thread that writes them to the engine in batches. */
@NullMarked
package dev.quoin.backend.buffer;

import org.jspecify.annotations.NullMarked;
