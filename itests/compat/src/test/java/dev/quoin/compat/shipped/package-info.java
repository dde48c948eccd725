/** Runs every program and subcommand from the unpacked tarball, as users do. */
@NullMarked
package dev.quoin.compat.shipped;

import org.jspecify.annotations.NullMarked;
