/** Builds custom distributions. */
@NullMarked
package dev.quoin.launcher.packaging;

import org.jspecify.annotations.NullMarked;
