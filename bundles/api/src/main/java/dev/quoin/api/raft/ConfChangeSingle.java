package dev.quoin.api.raft;

/**
 * The part of a {@link ConfChange} that affects one member.
 *
 * @param type the kind of change
 * @param nodeId the member's ID. {@link Raft#NONE} makes the change a no-op, which is how etcd applies a change that it
 *     rejects
 */
public record ConfChangeSingle(ConfChangeType type, long nodeId) {}
