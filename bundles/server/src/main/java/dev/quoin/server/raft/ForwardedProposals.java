package dev.quoin.server.raft;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.api.raft.ProposalDroppedException;
import dev.quoin.api.raft.Raft;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/**
 * Proposals that followers have forwarded. Raft silently drops those that arrive during a leadership transfer, and
 * their clients would time out. This class holds them briefly and proposes them again, usually to the next leader. It
 * also holds large ones while the log's unapplied end exceeds its share of the heap. Raft's thread.
 */
final class ForwardedProposals {

    /** The most messages that are held; further ones are dropped. */
    static final int HELD_MAX = 4_096;

    /**
     * The most bytes that are held. Raft also drops proposals while too much is uncommitted, and those must not pile up
     * here.
     */
    static final long HELD_BYTES_MAX = 16 << 20;

    /** For how many election time-outs a proposal is held: one for a leadership transfer, and one for the election. */
    private static final int HELD_TIMEOUTS = 2;

    /** Entries up to this size, such as deletes and a starting member's attributes, never wait for room. */
    static final int SMALL_ENTRY_BYTES = 1 << 10;

    private record Held(List<byte[]> data, long tick) {

        long bytes() {
            return data.stream().mapToLong(each -> each.length).sum();
        }
    }

    private final Raft raft;
    private final BooleanSupplier hasRoom;
    private final long heldTicksMax;
    private final Queue<Held> held = new ArrayDeque<>();
    private long heldBytes;
    private long ticks;

    /** @param hasRoom whether the heap has room for more unapplied entries */
    ForwardedProposals(Raft raft, BooleanSupplier hasRoom, int electionTicks) {
        this.raft = raft;
        this.hasRoom = hasRoom;
        this.heldTicksMax = (long) HELD_TIMEOUTS * electionTicks;
    }

    /** Takes any message from another member. All but proposals of normal entries go straight to Raft. */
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

    /** Drops expired proposals and retries the others, because Raft may have abandoned the transfer. */
    void tick() {
        ticks++;
        while (!held.isEmpty() && ticks - held.element().tick > heldTicksMax) {
            release();
        }
        again();
    }

    /** Proposes the held entries again, in order, until Raft drops one. */
    void again() {
        while (!held.isEmpty() && proposed(held.element())) {
            release();
        }
    }

    private void release() {
        heldBytes -= held.remove().bytes();
    }

    private boolean proposed(Held one) {
        if (one.bytes() > SMALL_ENTRY_BYTES && !hasRoom.getAsBoolean()) {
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
