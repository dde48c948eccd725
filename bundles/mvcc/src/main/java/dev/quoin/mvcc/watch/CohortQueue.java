package dev.quoin.mvcc.watch;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The cohorts that wait for a read. Every other read goes to the cohort that is furthest behind, so that it reaches the others and
 * merges with them: watchers that resume one after another then share their reads. The remaining reads go round, so that a watcher
 * that is a little behind does not wait for one that is far behind. Only the catch-up thread uses it.
 */
final class CohortQueue {
    private final TreeMap<Long, Cohort> byRevision = new TreeMap<>();
    private final Set<Cohort> turns = new LinkedHashSet<>();
    private boolean furthestBehind;

    void add(Watcher watcher) {
        Cohort cohort = byRevision.computeIfAbsent(watcher.next, Cohort::new);
        cohort.add(watcher);
        turns.add(cohort);
    }

    /** Queues a cohort after its read. Of two at the same revision, the smaller one's watchers move. */
    void add(Cohort cohort) {
        Cohort other = byRevision.get(cohort.next);
        if (other != null && other.size() >= cohort.size()) {
            other.absorb(cohort);
        } else if (cohort.size() > 0) {
            mergeInto(cohort, cohort.next);
            byRevision.put(cohort.next, cohort);
            turns.add(cohort);
        }
    }

    /** Removes and returns the cohort to read for, or null if there is none. */
    @Nullable
    Cohort poll() {
        furthestBehind = !furthestBehind;
        while (!turns.isEmpty()) {
            Cohort cohort =
                    (furthestBehind ? byRevision.values() : turns).iterator().next();
            byRevision.remove(cohort.next);
            turns.remove(cohort);
            if (cohort.size() > 0) {
                return cohort;
            }
        }
        return null;
    }

    /** Returns the last revision to read for a cohort. It stops at a larger cohort nearby, which is cheaper to join than to absorb. */
    long readLimit(Cohort cohort, long nearRevisions, long current) {
        for (Cohort ahead :
                byRevision.subMap(cohort.next, cohort.next + nearRevisions).values()) {
            if (ahead.size() > cohort.size()) {
                return ahead.next - 1;
            }
        }
        return current;
    }

    /** Merges into a polled cohort all those from its next revision to {@code upTo}, inclusive. */
    void mergeInto(Cohort cohort, long upTo) {
        Collection<Cohort> reached = byRevision.subMap(cohort.next, upTo + 1).values();
        for (Cohort other : reached) {
            turns.remove(other);
            cohort.absorb(other);
        }
        reached.clear();
    }
}
