/** Replaces files atomically. */
@NullMarked
package dev.quoin.gocompat.file;

import org.jspecify.annotations.NullMarked;
