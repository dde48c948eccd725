/** Rebuilds a point in time from an archive. */
@NullMarked
package dev.quoin.archiver.replay;

import org.jspecify.annotations.NullMarked;
