/** A member with a small heap, and more data than fits into it. */
@NullMarked
package dev.quoin.compat.memory;

import org.jspecify.annotations.NullMarked;
