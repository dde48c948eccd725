package dev.quoin.server.loop;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.api.raft.ProposalDroppedException;
import dev.quoin.api.raft.Raft;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * Proposals that other members handed to this one, which led when they did. Raft drops those that come while leadership is
 * transferred, silently, and their clients would wait for them until their time is over. Here they are kept for a moment and
 * proposed again, most often to the next leader. Large ones also wait while the log is too large for the heap. Raft's thread.
 */
final class ForwardedProposals {

    /** Most messages that are kept; more are lost, as Raft's own drops are. */
    static final int HELD_MAX = 4_096;

    /** Most bytes of them: Raft also drops what comes while too much is uncommitted, and that must not gather here. */
    static final long HELD_BYTES_MAX = 16 << 20;

    /** Longest time that one is kept: about as long as Raft tries to transfer leadership. */
    static final int HELD_TICKS_MAX = 20;

    private record Held(List<byte[]> data, long tick) {

        long bytes() {
            return data.stream().mapToLong(each -> each.length).sum();
        }
    }

    private final Raft raft;
    private final LogBacklog backlog;
    private final Queue<Held> held = new ArrayDeque<>();
    private long heldBytes;
    private long ticks;

    /** The last tick in which one was let into a log that was too large. */
    private long excessTick = -1;

    ForwardedProposals(Raft raft, LogBacklog backlog) {
        this.raft = raft;
        this.backlog = backlog;
    }

    /** Takes another member's message, whatever it is. */
    void step(Message message) {
        boolean proposal = message.type() == MessageType.PROP
                && message.entries().stream().allMatch(entry -> entry.type() == EntryType.NORMAL);
        if (!proposal || message.entries().isEmpty()) {
            raft.step(message);
            return;
        }
        Held next = new Held(message.entries().stream().map(Entry::data).toList(), ticks);
        if (!proposed(next) && held.size() < HELD_MAX && heldBytes + next.bytes() <= HELD_BYTES_MAX) {
            held.add(next);
            heldBytes += next.bytes();
        }
    }

    /** A unit of time has passed: the leadership transfer may have been given up. */
    void tick() {
        ticks++;
        while (!held.isEmpty() && ticks - held.element().tick > HELD_TICKS_MAX) {
            release();
        }
        again();
    }

    /** Proposes again what was kept; somebody may lead now. */
    void again() {
        while (!held.isEmpty() && proposed(held.element())) {
            release();
        }
    }

    private void release() {
        heldBytes -= held.remove().bytes();
    }

    /** Only an applied entry begins the snapshot that makes room, so one passes in each tick until that has begun. */
    private boolean hasRoom(Held one) {
        if (one.bytes() <= LogBacklog.SMALL_ENTRY_BYTES || raft.logBytes() <= backlog.bytesMax()) {
            return true;
        }
        boolean passes = !backlog.saving() && excessTick < ticks;
        excessTick = ticks;
        return passes;
    }

    private boolean proposed(Held one) {
        if (!hasRoom(one)) {
            return false;
        }
        try {
            raft.propose(one.data);
            return true;
        } catch (ProposalDroppedException e) {
            return false;
        }
    }
}
