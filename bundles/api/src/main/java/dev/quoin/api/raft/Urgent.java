package dev.quoin.api.raft;

import java.util.List;

/**
 * The part of the next {@link Ready} that depends on no unwritten state, and so need not wait for the disk.
 *
 * @param messages may leave at once
 * @param readStates read indexes confirmed
 */
public record Urgent(List<Message> messages, List<ReadState> readStates) {

    /** No messages and no reads. */
    public static final Urgent NONE = new Urgent(List.of(), List.of());

    public boolean isEmpty() {
        return messages.isEmpty() && readStates.isEmpty();
    }
}
