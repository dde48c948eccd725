/**
 * This package connects the member to the peer transport, through which it sends and receives Raft messages and
 * snapshots.
 *
 * <h2>Time limits between members</h2>
 *
 * <p>The limits follow the election time-out, which is E below. A retry adds an attempt, and the first answer counts.
 *
 * <ul>
 *   <li>A proposal has 5 s + 2 E. It is retried only if Raft has dropped it: at a change of leader, and every 100 ms on
 *       the leader.
 *   <li>A read index has 5 s + 2 E. It is retried every 500 ms as in etcd, and at a change of leader.
 *   <li>Publishing the member after a start has 5 s + 2 E. It is retried after that limit, and in each new term.
 *   <li>{@code MoveLeader} and a request for another member's version have 5 s + 2 E. Versions are requested every 4 s.
 *   <li>A request for another member's conditions, store format or running hash has 1 s + 2 E. It is retried at the
 *       next use.
 *   <li>The transfer of leadership at a stop has 2 E, and a forwarded proposal is held for that long meanwhile.
 *   <li>A voter's turn in an early election lasts E / 5, and at least two heartbeats. The turns go on until an election
 *       begins.
 *   <li>A request for the members before the first start has 10 s to join, and 1 s to bootstrap. It is retried at the
 *       next URL.
 * </ul>
 */
@NullMarked
package dev.quoin.server.peers;

import org.jspecify.annotations.NullMarked;
