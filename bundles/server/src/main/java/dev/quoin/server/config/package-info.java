/** A member's settings, the services it is built from, and the layout of its data directory. */
@NullMarked
package dev.quoin.server.config;

import org.jspecify.annotations.NullMarked;
