/**
 * This package checks for corruption, scans checksums in the background, and fences a member whose data is wrong. It
 * also tracks the recovery of log entries that the member has lost.
 *
 * <h2>Fencing</h2>
 *
 * <p>Each member keeps two 128-bit running checksums: one over the metadata of all live keys, and one over every record
 * written since the store was opened. It remembers them for the last 1,024 entries and the last 1,024 multiples of 256,
 * and compares them with the other members every 2 s, or 30 s while idle ({@code GET /quoin/hash?index=N}). What a
 * member held before it started is compared once by {@code HashKV} with another Quoin member; etcd members are not
 * asked without cause, because they block writes while they hash.
 *
 * <p>When the running checksums differ, a member asks all voters for their {@code HashKV}. If a majority agrees on
 * another one, it fences itself: it refuses requests and leaves leadership to the others, also after a restart. It
 * never raises {@code CORRUPT}, which would stop the healthy members. A cluster of two, or a single Quoin member among
 * etcd members, only warns. Before {@code Fencing} acts on damage, it asks the other voters for their
 * {@code Conditions}.
 *
 * <p>{@code etcdutl rebuild} replaces the fenced member's backend and nothing else. The WAL, the vote and the member id
 * stay, because a member that forgot its vote or its acknowledged entries would break Raft's guarantees.
 *
 * <p>A member compares hashes only once it has caught up with a leader. One whose log contradicts the leader's never does, and
 * {@code OtherHistory} tells it so.
 */
@NullMarked
package dev.quoin.server.integrity;

import org.jspecify.annotations.NullMarked;
