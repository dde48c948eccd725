package dev.quoin.api.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A batch of work for the owner of a {@link Raft}. A component that is null or empty needs no action.
 *
 * <p>First, send {@link #messages()}, which need not wait for the disk. Second, persist {@link #snapshot()},
 * {@link #entries()} and {@link #hardState()}, and sync them if {@link #mustSync()} is true. Third, send
 * {@link #messagesAfterPersist()}, pass {@link #committedEntries()} to the application, and call
 * {@link Raft#advance()}.
 *
 * @param softState the leader and role if they changed, else null
 * @param hardState the state to persist with or after {@code entries}, or null if it is unchanged
 * @param readStates read indexes confirmed since the last Ready
 * @param entries the entries to persist. If the first index is already in the log, they replace the log from that index
 *     on
 * @param snapshot a snapshot to persist before the hard state and to restore the application from, or null. A Ready
 *     with a snapshot has no entries, committed entries or {@code messagesAfterPersist}, and its commit index is the
 *     snapshot's index
 * @param committedEntries the entries to apply in order, each delivered once while this member runs. They are durable
 *     on a majority, but those that are also in {@code entries} are not yet durable on this member. Call
 *     {@link Raft#applyConfChange} exactly once for each configuration change among them
 * @param messages the messages that may be sent immediately, so that a leader replicates while it writes (thesis
 *     §10.2.1)
 * @param messagesAfterPersist the messages, such as votes and acknowledgements of entries, that may be sent only after
 *     this batch is durable
 * @param mustSync whether the write must be synced, because it has entries, a snapshot, or a new term or vote. A new
 *     commit index alone needs no sync
 */
public record Ready(
        @Nullable SoftState softState,
        @Nullable HardState hardState,
        List<ReadState> readStates,
        List<Entry> entries,
        @Nullable Snapshot snapshot,
        List<Entry> committedEntries,
        List<Message> messages,
        List<Message> messagesAfterPersist,
        boolean mustSync) {}
