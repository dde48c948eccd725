package dev.quoin.server.service.lease;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A queue in which the items with the same key share one place, and leave together. Not thread-safe. */
final class GroupedQueue<T> {
    private final Deque<Long> order = new ArrayDeque<>();
    private final Map<Long, List<T>> groups = new HashMap<>();
    private int items;

    int items() {
        return items;
    }

    int groups() {
        return order.size();
    }

    /** Adds an item to the group of its key, or else to a new group at the end. */
    void addLast(long key, T item) {
        if (addToGroup(key, item)) {
            order.addLast(key);
        }
    }

    /** Adds an item to the group of its key, or else to a new group at the front. */
    void addFirst(long key, T item) {
        if (addToGroup(key, item)) {
            order.addFirst(key);
        }
    }

    /** Returns whether the group is new. */
    private boolean addToGroup(long key, T item) {
        List<T> group = groups.computeIfAbsent(key, absent -> new ArrayList<>(1));
        group.add(item);
        items++;
        return group.size() == 1;
    }

    /** Removes the first group, which is never empty. Later items with its key form a new one. */
    List<T> removeFirst() {
        List<T> group = Objects.requireNonNull(groups.remove(order.remove()));
        items -= group.size();
        return group;
    }

    /** A group keeps its place as long as one of its items is left. */
    void removeIf(Predicate<T> selected) {
        for (long key : order) {
            List<T> group = group(key);
            items -= group.size();
            group.removeIf(selected);
            items += group.size();
            if (group.isEmpty()) {
                groups.remove(key);
            }
        }
        order.removeIf(key -> !groups.containsKey(key));
    }

    Stream<T> stream() {
        return order.stream().flatMap(key -> group(key).stream());
    }

    private List<T> group(long key) {
        return Objects.requireNonNull(groups.get(key));
    }
}
