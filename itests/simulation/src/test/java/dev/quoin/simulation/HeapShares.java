package dev.quoin.simulation;

import dev.quoin.api.jvm.MemberJvm;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.Raft;
import dev.quoin.api.shares.MemoryShare;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.ToLongFunction;

/**
 * Gives most starts of a member a tiny share of the heap for its log, each another one, and checks that no member exceeds its share.
 * A follower then often has a smaller share than its leader, or than it had before a restart.
 */
final class HeapShares {
    private static final int SHARE_BYTES_MIN = 128;
    private static final int SHARE_BITS = 6;

    /** The share of the member that this thread is opening, or 0 for the real one. */
    private static final ThreadLocal<Long> OPENING = ThreadLocal.withInitial(() -> 0L);

    static {
        ToLongFunction<MemoryShare> sizes = share ->
                share == MemoryShare.LOG && OPENING.get() != 0 ? OPENING.get() : share.bytesOf(MemberJvm.heapBytes());
        try {
            Method takeFrom = MemoryShare.class.getDeclaredMethod("takeFrom", ToLongFunction.class);
            takeFrom.setAccessible(true);
            takeFrom.invoke(null, sizes);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this build of Quoin cannot change its shares", e);
        }
    }

    private static final class Held {
        final long share;

        /** The committed entries that a member starts with count against the log's cache. */
        long committedAtStart = -1;

        long largestMessage;

        Held(long share) {
            this.share = share;
        }
    }

    private final Tally tally;
    private final Random random;
    private final boolean told;
    private final Map<Machine, Held> members = new HashMap<>();
    private long largestEntry;

    /** @param told whether the members know their shares; if not, they are bound to exceed them */
    HeapShares(Tally tally, Random random, boolean told) {
        this.tally = tally;
        this.random = random;
        this.told = told;
    }

    /** Draws the share of the member that this thread opens next. */
    void drawFor(Machine machine) {
        long share = random.nextInt(4) == 0
                ? MemoryShare.LOG.bytes()
                : SHARE_BYTES_MIN + random.nextInt(SHARE_BYTES_MIN << random.nextInt(SHARE_BITS));
        members.put(machine, new Held(share));
        OPENING.set(told ? share : 0);
    }

    void opened() {
        OPENING.remove();
    }

    void received(Machine machine, Message message) {
        Held held = members.get(machine);
        if (held != null) {
            long bytes = message.entries().stream().mapToLong(Entry::size).sum();
            held.largestMessage = Math.max(held.largestMessage, bytes);
        }
    }

    /** Looks at a member after it did something. */
    void check(Machine machine, Raft raft, long applied) {
        Held held = members.get(machine);
        if (held == null) {
            return;
        }
        if (held.committedAtStart < 0) {
            held.committedAtStart = raft.committed();
        }
        long from = Math.max(Math.max(applied, held.committedAtStart) + 1, raft.firstIndex());
        List<Entry> unapplied = from <= raft.lastIndex() ? raft.entries(from, raft.lastIndex() + 1) : List.of();
        long bytes = 0;
        for (Entry entry : unapplied) {
            largestEntry = Math.max(largestEntry, entry.size());
            bytes += entry.type() == EntryType.NORMAL ? entry.size() : 0;
            // Only a term's first entry is empty.
            if (entry.size() == 0
                    && raft.termAt(entry.index() - 1) == entry.term()
                    && entry.index() > raft.committed()) {
                tally.count(Fault.ENTRIES_LEFT_TO_WAL);
            }
        }
        if (bytes > held.share / 2) {
            tally.count(Fault.LOG_SHARE_USED);
        }
        // One entry of any size passes when little is held, and one essential entry beside it. A follower takes whole
        // messages.
        long limit = held.share + held.share / 8 + 2 * largestEntry + 2 * held.largestMessage;
        if (bytes > limit) {
            throw Violation.HEAP_SHARE.found(
                    machine.name() + " holds " + bytes + " bytes of unapplied entries, with a share of " + held.share);
        }
    }
}
