package dev.quoin.raft;

import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import java.util.ArrayList;
import java.util.List;

/**
 * Messages for the next Ready, in two lists. A vote, a vote request and an append response state something that must
 * survive a crash (thesis §3.8), so they wait for the write. Rejections wait too, because they may depend on unwritten
 * state.
 *
 * <p>The lists are bounded, because nothing drains them while the disk stalls. Raft tolerates the loss of any message.
 */
final class Outbox {

    static final int MESSAGES_MAX = 1 << 16;

    private List<Message> atOnce = new ArrayList<>();
    private List<Message> afterPersist = new ArrayList<>();

    void add(Message message) {
        List<Message> list = needsPersistence(message.type()) ? afterPersist : atOnce;
        if (list.size() < MESSAGES_MAX) {
            list.add(message);
        }
    }

    private static boolean needsPersistence(MessageType type) {
        return switch (type) {
            case APP_RESP, VOTE, VOTE_RESP, PRE_VOTE_RESP -> true;
            default -> false;
        };
    }

    boolean isEmpty() {
        return atOnce.isEmpty() && afterPersist.isEmpty();
    }

    List<Message> takeAtOnce() {
        if (atOnce.isEmpty()) {
            return List.of();
        }
        List<Message> taken = atOnce;
        atOnce = new ArrayList<>();
        return taken;
    }

    List<Message> takeAfterPersist() {
        if (afterPersist.isEmpty()) {
            return List.of();
        }
        List<Message> taken = afterPersist;
        afterPersist = new ArrayList<>();
        return taken;
    }
}
