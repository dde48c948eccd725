/** Loads a storage engine from its bundle, for the tools that work on a stopped member's data directory. */
@NullMarked
package dev.quoin.launcher.offline;

import org.jspecify.annotations.NullMarked;
