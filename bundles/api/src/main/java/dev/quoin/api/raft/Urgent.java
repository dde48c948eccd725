package dev.quoin.api.raft;

import java.util.List;

/**
 * The part of the next {@link Ready} that depends on no unwritten state, and so need not wait for the disk.
 *
 * @param messages the messages that may be sent immediately
 * @param readStates the newly confirmed read indexes
 */
public record Urgent(List<Message> messages, List<ReadState> readStates) {

    /** The result that contains neither messages nor read states. */
    public static final Urgent NONE = new Urgent(List.of(), List.of());

    /** Returns whether there are neither messages nor read states. */
    public boolean isEmpty() {
        return messages.isEmpty() && readStates.isEmpty();
    }
}
