/** Inspects the installed bundles: their states, components and dependencies. */
@NullMarked
package dev.quoin.operations.bundles;

import org.jspecify.annotations.NullMarked;
