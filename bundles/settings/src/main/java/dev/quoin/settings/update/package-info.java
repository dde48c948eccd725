/** The file names of bundle updates. The launcher uses this package as a plain library, and {@code operations} embeds it. */
@NullMarked
package dev.quoin.settings.update;

import org.jspecify.annotations.NullMarked;
