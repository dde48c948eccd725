package dev.quoin.server.raft;

import dev.quoin.api.raft.Message;
import java.util.List;

/** Carries messages to other members; may drop them, must not block and must not throw. Raft's thread. */
@FunctionalInterface
public interface Transport {

    /** Drops all messages, for a member without peers. */
    Transport NONE = messages -> {};

    void send(List<Message> messages);

    /** Whether any other member can be reached. True if the transport does not know. */
    default boolean reachesAnybody() {
        return true;
    }
}
