/**
 * The Raft consensus algorithm as a state machine without I/O. Its inputs are messages, proposals and clock ticks, and
 * its output is a {@link dev.quoin.api.raft.Ready} that lists the work to do.
 *
 * <p>The {@code raft} bundle provides {@link dev.quoin.api.raft.Rafts}. The {@code server} bundle uses it, and performs
 * the I/O through {@code wal}, {@code snapshot} and {@code peer}. The records of this package have the fields of etcd's
 * {@code raftpb} messages. Threads may share them, so their arrays and lists must not be changed after construction.
 *
 * <p>One thread, the <em>owner</em>, makes all calls to a {@link dev.quoin.api.raft.Raft}. It processes the output in
 * this order, with its own methods for sending, persisting and applying:
 *
 * <pre>{@code
 * while (raft.hasReady()) {
 *     Ready ready = raft.ready();
 *     send(ready.messages());
 *     persist(ready.snapshot(), ready.entries(), ready.hardState(), ready.mustSync());
 *     send(ready.messagesAfterPersist());
 *     // Calls raft.applyConfChange for each configuration change.
 *     apply(ready.snapshot(), ready.committedEntries());
 *     answerOnceApplied(ready.readStates());
 *     raft.advance();
 * }
 * }</pre>
 *
 * <p>In this package, "paper" refers to Ongaro and Ousterhout, <em>In Search of an Understandable Consensus
 * Algorithm</em>, and "thesis" to Ongaro, <em>Consensus: Bridging Theory and Practice</em>.
 */
@Version("1.0.2")
@NullMarked
package dev.quoin.api.raft;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.versioning.Version;
