/** Gives the simulation access to the v3 services. */
@NullMarked
package dev.quoin.v3;

import org.jspecify.annotations.NullMarked;
