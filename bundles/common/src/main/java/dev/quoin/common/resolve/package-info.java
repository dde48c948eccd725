/** Checks whether bundles resolve, for the launcher and the bundles {@code operations} and {@code deploy}. */
@NullMarked
package dev.quoin.common.resolve;

import org.jspecify.annotations.NullMarked;
