/** Command lines and flag values as Go's libraries read them. */
@NullMarked
package dev.quoin.gocompat.flags;

import org.jspecify.annotations.NullMarked;
