/** The manual's commands, as they are typed. */
@NullMarked
package dev.quoin.compat.manual;

import org.jspecify.annotations.NullMarked;
