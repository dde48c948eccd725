/**
 * Runs members in an isolated class loader, for {@code quoin-embedded} and {@code quoin-junit}. It needs only the JDK.
 * This package is internal, and may change in any release.
 */
@NullMarked
package dev.quoin.embedded.runtime;

import org.jspecify.annotations.NullMarked;
