package dev.quoin.api.raft;

import java.util.Arrays;
import java.util.List;

/**
 * A change of the cluster's membership (paper §6, thesis §4). A single change with the transition
 * {@link ConfChangeTransition#AUTO} is encoded as {@code raftpb.ConfChange}, which every etcd server applies. Any other
 * is encoded as {@code raftpb.ConfChangeV2}, which etcd's Raft library supports but its servers refuse.
 *
 * @param id the request ID, which only {@code raftpb.ConfChange} stores
 * @param transition whether a joint configuration is used, and how it is left
 * @param changes the individual changes; an empty list with the transition AUTO exits a joint configuration
 * @param context application data that Raft does not interpret
 */
@SuppressWarnings("ArrayRecordComponent") // the context is opaque and handed through
public record ConfChange(long id, ConfChangeTransition transition, List<ConfChangeSingle> changes, byte[] context) {

    private static final byte[] NO_CONTEXT = {};

    /** Creates a change with an immutable copy of the list. */
    public ConfChange {
        changes = List.copyOf(changes);
    }

    /** Creates a change of one member, which is encoded as {@code raftpb.ConfChange}. */
    public static ConfChange single(long id, ConfChangeType type, long nodeId, byte[] context) {
        return new ConfChange(id, ConfChangeTransition.AUTO, List.of(new ConfChangeSingle(type, nodeId)), context);
    }

    /** Creates a change that can affect several members at once through a joint configuration. */
    public static ConfChange joint(ConfChangeTransition transition, List<ConfChangeSingle> changes) {
        return new ConfChange(0, transition, changes, NO_CONTEXT);
    }

    /** Creates the change that exits a joint configuration. */
    public static ConfChange leaveJoint() {
        return new ConfChange(0, ConfChangeTransition.AUTO, List.of(), NO_CONTEXT);
    }

    /**
     * Returns a no-op change with the same ID and context. Pass it to {@link Raft#applyConfChange} if the application
     * rejects this committed change.
     */
    public ConfChange refused() {
        return new ConfChange(
                id, ConfChangeTransition.AUTO, List.of(new ConfChangeSingle(ConfChangeType.UPDATE_NODE, 0)), context);
    }

    /** Returns whether this change only exits a joint configuration. */
    public boolean isLeaveJoint() {
        return transition == ConfChangeTransition.AUTO && changes.isEmpty();
    }

    /** Returns the type of the entry that carries this change. */
    public EntryType entryType() {
        return transition == ConfChangeTransition.AUTO && changes.size() == 1
                ? EntryType.CONF_CHANGE
                : EntryType.CONF_CHANGE_V2;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ConfChange that
                && id == that.id
                && transition == that.transition
                && changes.equals(that.changes)
                && Arrays.equals(context, that.context);
    }

    @Override
    public int hashCode() {
        return changes.hashCode() * 31 + Long.hashCode(id);
    }
}
