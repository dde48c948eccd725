package dev.quoin.server.raft;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.api.raft.Raft;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds leaders whose log contradicts an entry that this member has committed, and keeps their messages from Raft. Raft takes it for
 * granted that this cannot happen, but it does when members elect a leader after one of them has got an older disk back.
 *
 * <p>Such a leader may itself be the one that the majority does not follow. So this member is outvoted only when that leader has stayed
 * in office for longer than it could without a quorum. Raft's thread, except for {@link #outvotedBy}.
 */
public final class LogConflicts {

    /** A leader without a quorum steps down within two election timeouts. */
    private static final int QUORUM_TIMEOUTS = 3;

    /** A leader whose entry at {@code index} differs from the committed one. */
    public record Conflict(long leader, long index) {}

    /** The latest term in which a contradicting member has led, and the tick at which that was first seen. */
    private record Office(long index, long term, long sinceTick) {}

    private final int electionTicks;
    private final LongPredicate leftToWal;
    private final Map<Long, Office> contradicting = new HashMap<>();
    private long ticks;
    private volatile @Nullable Conflict outvotedBy;

    /** @param leftToWal whether Raft may have dropped the data of the entry at an index */
    LogConflicts(int electionTicks, LongPredicate leftToWal) {
        this.leftToWal = leftToWal;
        this.electionTicks = electionTicks;
    }

    /** Returns the conflict with a leader that has a quorum without this member. It lasts until the member stops. */
    public Optional<Conflict> outvotedBy() {
        return Optional.ofNullable(outvotedBy);
    }

    void tick() {
        ticks++;
    }

    /** Returns whether Raft must not get a message. */
    boolean refuses(Raft raft, Message message) {
        if (outvotedBy != null) {
            return true;
        }
        Office office = contradicting.isEmpty() ? null : contradicting.get(message.from());
        long index = office == null ? contradictedIndex(raft, message) : office.index();
        // As the leader, this member needs the other's responses to get to the entry that shows it the conflict.
        if (index == 0 || message.type() == MessageType.APP_RESP || message.type() == MessageType.HEARTBEAT_RESP) {
            return false;
        }
        if (message.type() == MessageType.APP || message.type() == MessageType.HEARTBEAT) {
            if (office == null || office.term() != message.term()) {
                contradicting.put(message.from(), new Office(index, message.term(), ticks));
            } else if (ticks - office.sinceTick() > (long) QUORUM_TIMEOUTS * electionTicks) {
                outvotedBy = new Conflict(message.from(), index);
            }
        }
        return true;
    }

    /** Returns the first committed index that an append contradicts, or 0. A deposed leader's entries may differ. */
    private long contradictedIndex(Raft raft, Message message) {
        if (message.type() != MessageType.APP || message.term() < raft.term() || message.index() > raft.committed()) {
            return 0;
        }
        if (hasOtherTerm(raft, message.index(), message.logTerm())) {
            return message.index();
        }
        for (Entry entry : message.entries()) {
            if (entry.index() > raft.committed()) {
                break;
            }
            if (hasOtherTerm(raft, entry.index(), entry.term()) || hasOtherData(raft, entry)) {
                return entry.index();
            }
        }
        return 0;
    }

    /** Of a compacted entry it is known only that its term is not above a later entry's. */
    private static boolean hasOtherTerm(Raft raft, long index, long term) {
        long compacted = raft.firstIndex() - 1;
        return index < compacted ? term > raft.termAt(compacted) : term != raft.termAt(index);
    }

    /** A member that has forgotten its vote lets two leaders have one term. Founders each write their own configuration changes. */
    private boolean hasOtherData(Raft raft, Entry entry) {
        return entry.type() == EntryType.NORMAL
                && entry.index() >= raft.firstIndex()
                && !leftToWal.test(entry.index())
                && !entry.equals(raft.entries(entry.index(), entry.index() + 1).get(0));
    }
}
