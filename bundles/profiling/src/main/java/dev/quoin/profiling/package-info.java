/** Profiles of the JVM under {@code /debug/pprof/}, in the format that {@code go tool pprof} reads. */
@NullMarked
package dev.quoin.profiling;

import org.jspecify.annotations.NullMarked;
