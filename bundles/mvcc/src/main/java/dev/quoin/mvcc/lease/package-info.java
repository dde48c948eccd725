/**
 * Leases, whose keys are deleted when their owner stops renewing them.
 *
 * <p>Grants, revocations, checkpoints and the attachment of keys are replicated, and are the same on every member. Only the
 * primary, which is the Raft leader, knows when a lease expires, and it proposes the revocation.
 */
@NullMarked
package dev.quoin.mvcc.lease;

import org.jspecify.annotations.NullMarked;
