/**
 * This package provides a member's serial executors, thread pools and timers. They are created through {@link
 * MemberExecutors}, so that a simulation can replace them.
 */
@NullMarked
package dev.quoin.server.concurrent;

import org.jspecify.annotations.NullMarked;
