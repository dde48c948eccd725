/**
 * This package applies committed entries. An entry's effect depends only on the entry and on the state before it.
 *
 * <h2>Transactions</h2>
 *
 * <p>Up to 3.6, etcd members that did not propose a transaction drop its top-level ranges before they check it, so a
 * range at a compacted or future revision makes the proposer alone refuse the writes. Quoin checks such ranges before
 * it proposes. If one becomes unreadable between that check and apply, every member writes, and the client gets the
 * error. From 3.7 on every member checks the ranges, and none writes.
 */
@NullMarked
package dev.quoin.server.apply;

import org.jspecify.annotations.NullMarked;
