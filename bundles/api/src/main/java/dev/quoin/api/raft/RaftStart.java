package dev.quoin.api.raft;

import java.util.List;

/**
 * The persisted state from which a member's {@link Raft} is started.
 *
 * @param hardState the last hard state written, {@link HardState#EMPTY} for a new member
 * @param snapshot the metadata of the snapshot that precedes the entries, with the configuration in force at
 *     {@code applied}, or an earlier one if the owner passes the changes since to {@link Raft#applyConfChange} first
 * @param entries the entries after the snapshot, consecutive
 * @param applied the last index applied to the state machine, at or above the snapshot's index; later committed entries
 *     are handed out again
 * @param acknowledged the former end of the log if this member has lost entries that it had acknowledged, and otherwise
 *     {@link LogPosition#START}. Until its log reaches this position again, the member does not campaign, and votes
 *     only for candidates whose logs reach it. This prevents the election of a leader that lacks committed entries
 */
public record RaftStart(
        HardState hardState, SnapshotMetadata snapshot, List<Entry> entries, long applied, LogPosition acknowledged) {

    /** Creates the starting state of a member that has not lost any acknowledged entry. */
    public RaftStart(HardState hardState, SnapshotMetadata snapshot, List<Entry> entries, long applied) {
        this(hardState, snapshot, entries, applied, LogPosition.START);
    }

    /** The empty state of a member that joins a running cluster, and gets everything from the leader. */
    public static final RaftStart EMPTY = new RaftStart(HardState.EMPTY, SnapshotMetadata.EMPTY, List.of(), 0);
}
