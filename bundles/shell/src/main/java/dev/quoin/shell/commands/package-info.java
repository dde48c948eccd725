/**
 * The commands that {@code bin/quoin} and the container's shell share. They are clients of the gRPC service {@code
 * dev.quoin.admin.v1.Admin} and use nothing of OSGi, so {@code bin/quoin} runs them on a plain class path.
 */
@NullMarked
package dev.quoin.shell.commands;

import org.jspecify.annotations.NullMarked;
