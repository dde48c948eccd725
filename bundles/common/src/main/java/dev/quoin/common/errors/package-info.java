/** Catches what plugins and applications throw, and has the advice that several error messages share. */
@NullMarked
package dev.quoin.common.errors;

import org.jspecify.annotations.NullMarked;
