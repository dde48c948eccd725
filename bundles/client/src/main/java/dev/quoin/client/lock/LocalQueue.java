package dev.quoin.client.lock;

import dev.quoin.client.reconcile.Store;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One client's acquisitions of one name, in the order of their arrival. Only the first few are admitted to the cluster's queue, so
 * the client's cost does not grow with its threads, and another process waits behind at most that many.
 *
 * <p>When an admitted acquisition gives up, a later one takes over its place, so that a client with time limits does
 * not fall back to the end of the queue. That acquisition may thus overtake others.
 */
final class LocalQueue {
    static final int ADMITTED_MAX = 8;

    private final List<Acquisition> admitted = new ArrayList<>();
    private final Set<Acquisition> waiting = new LinkedHashSet<>();

    /** One for each view, since views may differ in their permissions. */
    private final List<HolderWatch> watches = new ArrayList<>(1);

    private final Runnable onEmpty;

    LocalQueue(Runnable onEmpty) {
        this.onEmpty = onEmpty;
    }

    /** Keeps an acquisition outside the queue until the lock is free or has changed hands. */
    void watchHolder(Acquisition acquisition, Store store, QueueKeys keys) {
        for (HolderWatch watch : watches) {
            if (watch.serves(store)) {
                watch.add(acquisition);
                return;
            }
        }
        HolderWatch watch = new HolderWatch(store, keys, this);
        watches.add(watch);
        watch.add(acquisition);
        watch.start();
    }

    void add(Acquisition acquisition) {
        waiting.add(acquisition);
        advance();
    }

    void remove(Acquisition acquisition) {
        admitted.remove(acquisition);
        waiting.remove(acquisition);
        watches.forEach(watch -> watch.remove(acquisition));
        advance();
    }

    void remove(HolderWatch watch) {
        watches.remove(watch);
        advance();
    }

    boolean isAdmitted(Acquisition acquisition) {
        return admitted.contains(acquisition);
    }

    /** Leases are granted side by side, but keys are written one after another, because their revisions decide the order. */
    boolean mayWrite(Acquisition acquisition) {
        return admitted.stream()
                .takeWhile(earlier -> !earlier.equals(acquisition))
                .allMatch(Acquisition::hasHadItsTurn);
    }

    /** Whether this client has a request for the lock that a read at this revision could not see. */
    boolean hasRequestAfter(long revision) {
        return admitted.stream().anyMatch(acquisition -> acquisition.isAfter(revision));
    }

    /**
     * Returns those whose requests move up when an admitted one gives up. The last of them is not admitted yet.
     * Those whom the place does not suit stay where they are, so they wait no longer than if nobody had given up. A place whose
     * steps fail is not kept from them, since it might never become free.
     */
    List<Acquisition> movingUpTo(Acquisition place) {
        if (waiting.isEmpty() || !isAdmitted(place)) {
            return List.of();
        }
        List<Acquisition> behind = new ArrayList<>(admitted.subList(admitted.indexOf(place) + 1, admitted.size()));
        behind.removeIf(other -> !place.canSwapWith(other));
        Optional<Acquisition> next = waiting.stream()
                .limit(place.isFailing() ? 1 : waiting.size())
                .filter(place::canSwapWith)
                .findFirst();
        next.ifPresent(behind::add);
        return next.isPresent() ? behind : List.of();
    }

    void advance() {
        while (admitted.size() < ADMITTED_MAX && !waiting.isEmpty()) {
            Acquisition next = waiting.iterator().next();
            waiting.remove(next);
            admitted.add(next);
        }
        admitted.forEach(Acquisition::queueChanged);
        if (admitted.isEmpty() && watches.isEmpty()) {
            onEmpty.run();
        }
    }
}
