/** The exact size of a store, the same with every engine. */
@NullMarked
package dev.quoin.backend.size;

import org.jspecify.annotations.NullMarked;
