/** {@code quoin limit}: edits the keys from which the bundle {@code limits} reads its limits. */
@NullMarked
package dev.quoin.ctl.limit;

import org.jspecify.annotations.NullMarked;
