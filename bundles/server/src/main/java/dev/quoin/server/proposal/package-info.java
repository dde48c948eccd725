/**
 * This package connects the services to Raft. It proposes writes and waits for their outcomes, confirms linearizable
 * reads with a read index, and forwards calls to the leader. It also holds the checks and worker pools that the
 * services share.
 *
 * <p>{@code HeapLimit} is the one limit for replicated state on the heap. {@code HeapAdmission} reserves what a request
 * may add ({@code HeapCosts}) before it is proposed, or refuses it with NOSPACE.
 */
@NullMarked
package dev.quoin.server.proposal;

import org.jspecify.annotations.NullMarked;
