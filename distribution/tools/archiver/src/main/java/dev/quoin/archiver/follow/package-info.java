/** Follows a cluster into an archive. */
@NullMarked
package dev.quoin.archiver.follow;

import org.jspecify.annotations.NullMarked;
