/** A member's periodic tasks: lease and v2 expiry, compaction, the version monitor, the check of free space. */
@NullMarked
package dev.quoin.server.background;

import org.jspecify.annotations.NullMarked;
