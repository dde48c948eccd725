/** Quoin in a Pax Exam container: begin with {@link dev.quoin.exam.QuoinOption#quoin()}. */
@NullMarked
package dev.quoin.exam;

import org.jspecify.annotations.NullMarked;
