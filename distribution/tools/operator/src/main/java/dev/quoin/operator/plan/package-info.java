/** Chooses the next step for a cluster from its observed state. No I/O and no clock. */
@NullMarked
package dev.quoin.operator.plan;

import org.jspecify.annotations.NullMarked;
