package dev.quoin.server.access.login;

import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Grants by their tokens, charged to the memory budget. A full cache drops those that were used least recently. Any
 * thread.
 *
 * <p>A grant takes 300 bytes and its token's length. The two caches, of bearer tokens and of sessions, together take a
 * sixteenth of the budget. A dropped token is checked again, or its client logs in again.
 */
final class GrantCache {
    /** The objects of an entry, beside the characters of its strings. */
    private static final int ENTRY_BYTES = 300;

    /** @param storedMillis by the wall clock */
    record Entry(Grant grant, long storedMillis) {}

    private final Map<String, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
    private final Charge memory;
    private final long bytesMax;

    GrantCache(MemoryBudget budget) {
        this.memory = budget.account().open(Charge.Kind.LASTING);
        this.bytesMax = budget.cacheBytesMax() / 4;
    }

    synchronized @Nullable Entry get(String key) {
        return entries.get(key);
    }

    /** Also drops the least recently used entries as long as they have expired. */
    synchronized void put(String key, Grant grant, long nowMillis) {
        remove(key);
        entries.put(key, new Entry(grant, nowMillis));
        memory.add(bytes(key, grant));
        Iterator<Map.Entry<String, Entry>> eldestFirst = entries.entrySet().iterator();
        while (eldestFirst.hasNext()) {
            Map.Entry<String, Entry> eldest = eldestFirst.next();
            if (memory.bytes() <= bytesMax && eldest.getValue().grant.expiresMillis() > nowMillis) {
                return;
            }
            memory.add(-bytes(eldest.getKey(), eldest.getValue().grant));
            eldestFirst.remove();
        }
    }

    synchronized void remove(String key) {
        Entry gone = entries.remove(key);
        if (gone != null) {
            memory.add(-bytes(key, gone.grant));
        }
    }

    synchronized void clear() {
        entries.clear();
        memory.add(-memory.bytes());
    }

    private static long bytes(String key, Grant grant) {
        return ENTRY_BYTES
                + key.length()
                + 2L * (grant.user().length() + grant.subject().length());
    }
}
