package dev.quoin.server.service.lease;

import dev.quoin.api.env.Clock;
import dev.quoin.api.mvcc.Lease;
import dev.quoin.api.mvcc.LeaseNotFoundException;
import dev.quoin.api.mvcc.Lessor;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Decides whether a lease whose time has run out is renewed or revoked. Its renewal may have been sent on time and be waiting
 * somewhere, so the lease can still be renewed until it is chosen for revocation. That happens only after
 *
 * <ul>
 *   <li>this member has read the requests that had reached it when the lease was found overdue, and
 *   <li>the lease has waited as long as other renewals were just late, plus a second. Those show a queue that this member cannot
 *       see, such as one in a follower or a proxy. Queues keep their order, so the oldest renewal in one is about as late as the
 *       last one that left it.
 * </ul>
 *
 * <p>Neither delays a revocation by more than {@link #DELAY_SECONDS_MAX}, and both cost nothing while renewals come in time. Any thread.
 */
final class OverdueLeases {

    static final int DELAY_SECONDS_MAX = 30;

    /** Clients renew after about a third of the time to live. From this one on, a renewal in the last second is therefore late. */
    private static final int LAST_SECOND_IS_LATE_TTL = 5;

    /** A queue counts as empty when no late renewal has left it for this long. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Supplier<Lessor> lessor;
    private final Clock clock;

    /** When each overdue lease was found, the earliest first. */
    private final Map<Long, Long> foundNanos = new LinkedHashMap<>();

    /** The leases whose revocation may be in the log, so that no renewal may be confirmed. */
    private final Set<Long> chosen = new HashSet<>();

    private long graceNanos;
    private long graceEndNanos;

    OverdueLeases(Supplier<Lessor> lessor, Clock clock) {
        this.lessor = lessor;
        this.clock = clock;
        this.graceEndNanos = clock.nanos();
    }

    /** Renews a lease, and returns its TTL in seconds: 0 if it does not exist or is being revoked, and -1 if this member is not the primary. */
    synchronized long renew(long id) {
        Lessor leases = lessor.get();
        Lease before = leases.lookup(id);
        if (before != null && before.remainingSeconds() <= 0 && leases.primary()) {
            if (before.remainingSeconds() < 0 && chosen.contains(id)) {
                return 0;
            }
            if (before.remainingSeconds() < 0 || before.ttlSeconds() >= LAST_SECOND_IS_LATE_TTL) {
                allowGrace(1 - before.remainingSeconds());
            }
            foundNanos.remove(id);
        }
        try {
            return leases.renew(id);
        } catch (LeaseNotFoundException e) {
            return 0;
        }
    }

    /** Keeps the longest grace of the last second, and lets it end when late renewals have stopped. */
    private void allowGrace(long seconds) {
        long now = clock.nanos();
        long nanos = TimeUnit.SECONDS.toNanos(Math.min(seconds, DELAY_SECONDS_MAX));
        if (nanos >= graceNanos || graceEndNanos - now < QUIET_NANOS / 2) {
            graceNanos = nanos;
            graceEndNanos = now + QUIET_NANOS;
        }
    }

    /** Notes at most {@code limit} more leases whose time has run out, and returns whether any lease is overdue. */
    synchronized boolean find(int limit) {
        // A lease may have been revoked by its client and granted again, or restarted by a new term.
        chosen.removeIf(id -> remainingSeconds(id) >= 0);
        foundNanos.keySet().removeIf(id -> remainingSeconds(id) > 0);
        long now = clock.nanos();
        lessor.get().expired(limit).forEach(id -> foundNanos.putIfAbsent(id, now));
        return !foundNanos.isEmpty();
    }

    /** Chooses at most {@code limit} leases to revoke, now that the requests which had arrived at {@code readNanos} are read. */
    synchronized List<Long> chooseAfterReading(long readNanos, int limit) {
        long now = clock.nanos();
        long grace = now - graceEndNanos < 0 ? graceNanos : 0;
        return chooseFoundUntil(now - Math.max(grace, now - readNanos), limit);
    }

    /** Chooses at most {@code limit} leases that have waited for {@link #DELAY_SECONDS_MAX}. */
    synchronized List<Long> chooseWithoutReading(int limit) {
        return chooseFoundUntil(clock.nanos() - TimeUnit.SECONDS.toNanos(DELAY_SECONDS_MAX), limit);
    }

    private List<Long> chooseFoundUntil(long nanos, int limit) {
        List<Long> ids = new ArrayList<>();
        for (Map.Entry<Long, Long> found : foundNanos.entrySet()) {
            if (ids.size() == limit || found.getValue() - nanos > 0) {
                break;
            }
            if (remainingSeconds(found.getKey()) < 0) {
                ids.add(found.getKey());
            }
        }
        ids.forEach(foundNanos::remove);
        chosen.addAll(ids);
        return ids;
    }

    /** Negative if the lease is overdue, and the largest number if it is gone. */
    private long remainingSeconds(long id) {
        Lease lease = lessor.get().lookup(id);
        return lease == null ? Long.MAX_VALUE : lease.remainingSeconds();
    }
}
