/** The command {@code quoin deploy}. */
@NullMarked
package dev.quoin.ctl.deploy;

import org.jspecify.annotations.NullMarked;
