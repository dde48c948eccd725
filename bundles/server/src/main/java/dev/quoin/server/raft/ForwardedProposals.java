package dev.quoin.server.raft;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.api.raft.ProposalDroppedException;
import dev.quoin.api.raft.Raft;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Proposals that followers have forwarded. Raft silently drops those that arrive during a leadership transfer, and
 * their clients would time out. This class holds them briefly and proposes them again, usually to the next leader. It
 * also holds those that wait for {@link LogRoom}. Raft's thread.
 */
final class ForwardedProposals {

    /** The most messages that are held; further ones are dropped. */
    static final int HELD_MAX = 4_096;

    /** For how many election time-outs a proposal is held: one for a leadership transfer, and one for the election. */
    private static final int HELD_TIMEOUTS = 2;

    private static final class Held {
        final long bytes;
        final long tick;

        /** Empty once the proposal is no longer held. */
        List<byte[]> data;

        boolean waitsForRoom;

        Held(List<byte[]> data, long tick) {
            this.data = data;
            this.bytes = data.stream().mapToLong(each -> each.length).sum()
                    + (data.size() - 1L) * EntryBlocks.ENTRY_OVERHEAD_BYTES;
            this.tick = tick;
        }
    }

    private final Raft raft;
    private final LogRoom room;
    private final long heldTicksMax;
    private final MessageRoom shared;
    private final MessageRoom reserve = MessageRoom.reserve();

    /** In the order of their arrival, each with the room that it takes. */
    private final Map<Held, MessageRoom> held = new LinkedHashMap<>();

    private long ticks;

    ForwardedProposals(Raft raft, LogRoom room, MessageRoom shared, int electionTicks) {
        this.raft = raft;
        this.room = room;
        this.shared = shared;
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
        boolean admitted = room.admits(next.bytes);
        if (!(admitted && proposed(next)) && hold(next) && !admitted) {
            awaitRoom(next);
        }
    }

    private boolean hold(Held next) {
        MessageRoom taken = held.size() < HELD_MAX ? shared.take(next.bytes, reserve) : null;
        if (taken != null) {
            held.put(next, taken);
        }
        return taken != null;
    }

    private void awaitRoom(Held one) {
        one.waitsForRoom = true;
        room.await(one.bytes, () -> !one.data.isEmpty(), () -> {
            one.waitsForRoom = false;
            if (proposed(one)) {
                release(one);
            }
        });
    }

    /** Drops expired proposals and retries the others, because Raft may have abandoned the transfer. */
    void tick() {
        ticks++;
        held.keySet().stream()
                .takeWhile(one -> ticks - one.tick > heldTicksMax)
                .toList()
                .forEach(this::release);
        again();
    }

    /** Proposes again, in order, the entries that Raft has dropped, until it drops one again. */
    void again() {
        for (Held one :
                held.keySet().stream().filter(each -> !each.waitsForRoom).toList()) {
            if (!room.admits(one.bytes)) {
                awaitRoom(one);
            } else if (proposed(one)) {
                release(one);
            } else {
                return;
            }
        }
    }

    private void release(Held one) {
        Objects.requireNonNull(held.remove(one)).release(one.bytes);
        one.data = List.of();
    }

    private boolean proposed(Held one) {
        try {
            raft.propose(one.data);
            return true;
        } catch (ProposalDroppedException e) {
            return false;
        }
    }
}
