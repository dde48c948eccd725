/** Serves the member's log to a continuous backup. */
@NullMarked
package dev.quoin.archive;

import org.jspecify.annotations.NullMarked;
