package dev.quoin.raft;

import dev.quoin.api.raft.ConfChange;
import dev.quoin.api.raft.ConfState;
import dev.quoin.raft.confchange.Changer;
import dev.quoin.raft.confchange.Membership;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The configuration that the owner has applied, and the queue of changes and snapshots that a Ready has handed out
 * since. A change takes effect only when the owner "answers" it by calling {@code applyConfChange}.
 *
 * <p>A received snapshot's configuration takes effect at once, ahead of the changes that were handed out before it. The
 * owner still answers those, and they must not be applied on top of the snapshot's configuration.
 */
final class ConfLedger {

    /** A change to be answered, or, with a membership, a snapshot to be restored. */
    private record Item(long index, @Nullable Membership snapshot) {}

    private final ArrayDeque<Item> handedOut = new ArrayDeque<>();
    private Membership applied = Membership.EMPTY;
    private ConfState appliedState = ConfState.EMPTY; // cached, because the owner reads it often
    private int changes;
    private long lastAnswered;

    /** Sets the configuration that a member starts with. */
    void startWith(Membership membership) {
        apply(membership);
    }

    void handOutChange(long index) {
        handedOut.add(new Item(index, null));
        changes++;
    }

    void handOutSnapshot(long index, Membership membership) {
        handedOut.add(new Item(index, membership));
    }

    /** The owner applied the oldest change handed out. */
    Membership answer(ConfChange change) {
        apply(Changer.apply(applied, change));
        if (changes > 0) {
            lastAnswered = handedOut.remove().index();
            changes--;
        }
        return applied;
    }

    /** Adopts the configuration of each restored snapshot, once the changes before it are answered. */
    void settle(long appliedIndex) {
        Item head = handedOut.peek();
        while (head != null && head.snapshot() != null && head.index() <= appliedIndex) {
            apply(head.snapshot());
            handedOut.remove();
            head = handedOut.peek();
        }
    }

    private void apply(Membership membership) {
        applied = membership;
        appliedState = membership.confState();
    }

    ConfState applied() {
        return appliedState;
    }

    /** Whether all changes handed out are answered. */
    boolean allAnswered() {
        return changes == 0;
    }

    /** Whether a snapshot was handed out after the changes still to be answered. */
    boolean superseded() {
        Item last = handedOut.peekLast();
        return last != null && last.snapshot() != null;
    }

    /** The highest index such that all changes up to it are answered. The owner may answer a change before it advances. */
    long answeredTo(long appliedIndex) {
        long reached = Math.max(appliedIndex, lastAnswered);
        Item oldest = handedOut.peek();
        return oldest == null ? reached : Math.min(reached, oldest.index() - 1);
    }
}
