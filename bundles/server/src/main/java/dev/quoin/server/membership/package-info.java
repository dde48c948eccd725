/**
 * This package keeps the cluster's members and version in the v2 tree and in the database, as etcd does. It also asks
 * other members for their versions and conditions.
 *
 * <h2>The members' releases</h2>
 *
 * <p>A member names its release in the header {@code x-quoin-release} of its 400 answer to {@code /quoin/hash} without
 * an index ({@code PeerSoftware}). The release is only shown ({@code Releases}).
 *
 * <h2>Membership changes</h2>
 *
 * <p>{@code Reconfiguration} refuses a membership change that could cost the quorum before it is proposed;
 * {@code ConfChangeRules} decides whether it is valid when it is applied.
 */
@NullMarked
package dev.quoin.server.membership;

import org.jspecify.annotations.NullMarked;
