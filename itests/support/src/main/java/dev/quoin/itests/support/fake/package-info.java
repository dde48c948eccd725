/** Bases for the fakes of unit tests, so that each overrides only what its test is about. */
@NullMarked
package dev.quoin.itests.support.fake;

import org.jspecify.annotations.NullMarked;
