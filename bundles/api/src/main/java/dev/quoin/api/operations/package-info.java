/**
 * Manages a running system: inspects, starts, stops and updates its bundles, and switches its storage engine.
 *
 * <p>The {@code operations} bundle provides these services. The admin socket and the shell use them, and the bundles
 * that serve clients use them to explain why the member is unavailable.
 */
@NullMarked
package dev.quoin.api.operations;

import org.jspecify.annotations.NullMarked;
