/**
 * This package looks after the membership of a member with {@code --members} or {@code --join}. {@code AutomaticMembership} is its facade.
 *
 * <p>Before a member has data, {@code ClusterSearch} finds its cluster, and a running member's {@code Admissions} makes room for it. From then
 * on, {@code OwnMembership} keeps it a voter at its current address. {@code Departures} and {@code ObsoleteData} set data aside that no longer
 * belongs to the cluster. Members learn about each other from the {@code PeerState} on their peer ports.
 *
 * <p>A restore, a force or a wrong disk can give listed members different histories. {@code StartCheck} keeps one ID from running twice,
 * {@code Standing} decides who serves and who gives way, and {@code OwnHistory} enforces that. {@code UnlistedVoters} lets the cluster shrink
 * with its list.
 */
@NullMarked
package dev.quoin.server.admission;

import org.jspecify.annotations.NullMarked;
