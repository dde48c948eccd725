/**
 * The requests that have reached a member's ports and have not been read yet.
 *
 * <p>The {@code endpoint} bundle provides {@link dev.quoin.api.backlog.RequestBacklog}. The {@code server} bundle asks it
 * before a lease expires.
 */
@NullMarked
package dev.quoin.api.backlog;

import org.jspecify.annotations.NullMarked;
