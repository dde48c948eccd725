/**
 * This package serves the Lease service. A follower forwards renewals to the leader, which answers them on the peer
 * port and revokes the leases that have expired.
 */
@NullMarked
package dev.quoin.server.service.lease;

import org.jspecify.annotations.NullMarked;
