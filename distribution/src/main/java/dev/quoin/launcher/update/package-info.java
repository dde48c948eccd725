/** Updates bundles in a running framework. */
@NullMarked
package dev.quoin.launcher.update;

import org.jspecify.annotations.NullMarked;
