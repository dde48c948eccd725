/** Lets several members share libraries inside another program's JVM. */
@NullMarked
package dev.quoin.launcher.embedded;

import org.jspecify.annotations.NullMarked;
