/**
 * This package connects the services to Raft. It proposes writes and waits for their outcomes, confirms linearizable
 * reads with a read index, and forwards calls to the leader. It also holds the checks and worker pools that the
 * services share.
 */
@NullMarked
package dev.quoin.server.proposal;

import org.jspecify.annotations.NullMarked;
