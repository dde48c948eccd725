/** Replaces files atomically. */
@NullMarked
package dev.quoin.common.file;

import org.jspecify.annotations.NullMarked;
