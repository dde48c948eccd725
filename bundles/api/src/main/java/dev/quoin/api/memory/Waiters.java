package dev.quoin.api.memory;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The charges that wait for memory. Within a class, connections are served round-robin, and each connection's charges in order of
 * arrival. A connection keeps its turn until its class has room, so its first charge is overtaken at most once by each other
 * connection. Only a connection that is at its own limit is skipped. Guarded by the budget, except for {@link #hasAny}.
 */
final class Waiters {
    private record Wait(Share share, long bytes, Runnable granted) {}

    private static final class RoundRobin {
        /** No queue is empty. The connection that has the turn is first. */
        final Map<Account, Map<Charge, Wait>> queues = new LinkedHashMap<>();

        volatile boolean occupied;
    }

    private final Map<Share, RoundRobin> classes = new EnumMap<>(Share.class);
    private final Map<Charge, Wait> waits = new HashMap<>();

    Waiters() {
        Share.ALL.forEach(share -> classes.put(share, new RoundRobin()));
    }

    boolean isEmpty() {
        return waits.isEmpty();
    }

    int size() {
        return waits.size();
    }

    boolean contains(Charge charge) {
        return waits.containsKey(charge);
    }

    /** Whether a charge of this class waits. Any thread. */
    boolean hasAny(Share share) {
        return of(share).occupied;
    }

    /** Whether a new charge of this connection would take no other charge's turn. */
    boolean wouldBeFirst(Account account, Share share) {
        Map<Account, Map<Charge, Wait>> queues = of(share).queues;
        if (queues.containsKey(account)) {
            return false;
        }
        for (Map<Charge, Wait> queue : queues.values()) {
            Map.Entry<Charge, Wait> first = queue.entrySet().iterator().next();
            if (first.getKey().check(share, first.getValue().bytes()) != Verdict.PASSABLE) {
                return false;
            }
        }
        return true;
    }

    void add(Charge charge, Share share, long more, Runnable granted) {
        Wait wait = new Wait(share, more, granted);
        waits.put(charge, wait);
        RoundRobin round = of(share);
        round.queues
                .computeIfAbsent(charge.account, absent -> new LinkedHashMap<>())
                .put(charge, wait);
        round.occupied = true;
    }

    void remove(Charge charge) {
        Wait wait = waits.remove(charge);
        if (wait != null) {
            RoundRobin round = of(wait.share());
            round.queues.computeIfPresent(charge.account, (account, queue) -> {
                queue.remove(charge);
                return queue.isEmpty() ? null : queue;
            });
            round.occupied = !round.queues.isEmpty();
        }
    }

    /** Grants what fits, one charge of each class in turn, and collects the tasks to run. */
    void grant(List<Runnable> granted) {
        int before;
        do {
            before = granted.size();
            for (Share share : Share.ALL) {
                if (hasAny(share)) {
                    grantNext(share, granted);
                }
            }
        } while (granted.size() > before);
    }

    private void grantNext(Share share, List<Runnable> granted) {
        Map<Account, Map<Charge, Wait>> queues = of(share).queues;
        for (Map<Charge, Wait> queue : queues.values()) {
            Map.Entry<Charge, Wait> first = queue.entrySet().iterator().next();
            Charge charge = first.getKey();
            Verdict verdict = charge.endWaitIfFits(share, first.getValue().bytes());
            if (verdict == Verdict.FITS) {
                granted.add(first.getValue().granted());
                queues.remove(charge.account);
                queues.put(charge.account, queue);
                remove(charge);
                return;
            }
            if (verdict == Verdict.CLASS_FULL) {
                return;
            }
        }
    }

    private RoundRobin of(Share share) {
        return Objects.requireNonNull(classes.get(share));
    }
}
