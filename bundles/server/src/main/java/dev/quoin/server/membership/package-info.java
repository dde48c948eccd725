/**
 * This package keeps the cluster's members and version in the v2 tree and in the database, as etcd does. It also asks
 * other members for their versions and conditions.
 *
 * <h2>Quoin's peer protocol</h2>
 *
 * <p>A member announces the version of Quoin's own peer protocol, which is 2, in the header {@code x-quoin-protocol} of
 * its 400 answer to {@code /quoin/hash} without an index ({@code PeerSoftware}). Released members read it there, so
 * it cannot move. The builds {@code 4673fa6e} and {@code a66e5eef} send no header, which means version 1: while such a
 * member is in the cluster, simple tokens are issued in the form that it accepts. The header {@code x-quoin-release}
 * beside it names the release, which is only shown ({@code Releases}).
 *
 * <h2>Membership changes</h2>
 *
 * <p>{@code Reconfiguration} refuses a membership change that could cost the quorum before it is proposed;
 * {@code ConfChangeRules} decides whether it is valid when it is applied.
 */
@NullMarked
package dev.quoin.server.membership;

import org.jspecify.annotations.NullMarked;
