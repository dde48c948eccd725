/** Exceptions that plugins and applications throw. */
@NullMarked
package dev.quoin.gocompat.errors;

import org.jspecify.annotations.NullMarked;
