/** {@code quoin cluster}, which compares what the members of a cluster run. */
@NullMarked
package dev.quoin.ctl.cluster;

import org.jspecify.annotations.NullMarked;
