/** {@code quoin archive}: continuous backup and point-in-time restore. */
@NullMarked
package dev.quoin.ctl.archive;

import org.jspecify.annotations.NullMarked;
