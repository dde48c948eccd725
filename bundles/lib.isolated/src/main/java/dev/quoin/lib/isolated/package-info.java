/** Starts and stops the libraries that the bundle embeds. */
@NullMarked
package dev.quoin.lib.isolated;

import org.jspecify.annotations.NullMarked;
