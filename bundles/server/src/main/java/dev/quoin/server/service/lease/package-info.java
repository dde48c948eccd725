/**
 * This package serves the Lease service. A follower forwards renewals to the leader, which answers them on the peer
 * port and revokes the leases that have expired.
 *
 * <h2>The path of a renewal</h2>
 *
 * <ol>
 *   <li>The {@code Dispatcher} passes a keep-alive request to {@code service.lease.Leases}, which adds it to the
 *       {@code RenewalQueue} through {@code LeaseCalls}.
 *   <li>On a follower, {@code RenewalSender} sends the queued renewals to the leader's peer port: in batches, or one by
 *       one if the leader does not take batches. On a Quoin leader, {@code dispatch.PeerHandlers} routes them to
 *       {@code service.lease.LeaseHandler}.
 *   <li>On the leader, {@code Renewals} renews the lease in the lessor, and answers after {@code proposal.ReadIndexes}
 *       has confirmed that the member still leads. A renewal writes to the log only if it has to clear a lease
 *       checkpoint.
 *   <li>If renewals stop, the leader's {@code LeaseExpiry} proposes the revocation, which is replicated and applied
 *       like a put. {@code OverdueLeases} first waits for renewals that may still be unread.
 * </ol>
 *
 * <h2>Batching</h2>
 *
 * <p>Lease renewals share their round trips. A member or a gRPC proxy reads up to 32,768 requests of a keep-alive
 * stream ahead, as far as the memory budget allows, and answers them in order. The leader confirms all waiting renewals
 * with one read index. A follower forwards up to 2,048 renewals in one request to a Quoin leader. It sends a lone
 * renewal at once, and otherwise collects renewals for 2 ms for each request that is unanswered. To a leader that runs
 * etcd it sends one request for each lease, each on a connection of its own. It uses up to 10 connections
 * to an etcd leader for each millisecond of a round trip, within a range of 256 to 4,096.
 * Renewals of the same lease that wait at a follower are forwarded as one. When the
 * leader changes, the unanswered renewals go to the new leader at once, and the stream stays open.
 */
@NullMarked
package dev.quoin.server.service.lease;

import org.jspecify.annotations.NullMarked;
