/**
 * This package puts a member together and runs its life cycle.
 *
 * <p>{@link MemberComponent} owns a {@link MemberSupervisor}, which starts, restarts and stops an {@link EtcdServer}.
 * The server builds its parts in this order:
 *
 * <ol>
 *   <li>{@link ReplicatedState} holds the stores and the membership, which committed entries change.
 *   <li>{@link PeerPath} exchanges messages and snapshots with the other members.
 *   <li>{@link Consensus} runs Raft, writes its log and takes snapshots.
 *   <li>{@link Services} connects the services that answer requests, each of which builds itself.
 *   <li>{@link dev.quoin.server.integrity.Integrity} checks the data for corruption.
 *   <li>{@link MemberEvents} passes the events of Raft and of the applier on to the other parts.
 * </ol>
 *
 * <p>Requests enter through {@link BundleMember} from other bundles, and through {@link HealthRoutes} and
 * {@link PeerRoutes} over HTTP.
 *
 * <h2>Readiness</h2>
 *
 * <p>The backend and the commit index are written late, so only an entry that the member proposed after its start, once
 * applied, proves that it has caught up. Until then {@code Member} refuses every request, and the ports and the
 * in-process channel hold requests at a gate. The service {@code Ready} is registered while the member serves.
 */
@NullMarked
package dev.quoin.server;

import org.jspecify.annotations.NullMarked;
