package dev.quoin.metrics;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;

/** All series of one name. They are changed under the lock of the {@link Registry}, and printed without it. */
final class Family {

    private final String name;
    private final String help;
    private final Kind kind;
    private final Map<Labels, Series> series = new ConcurrentSkipListMap<>();

    /** Who has asked for each series that is not a {@link Reading}. */
    private final Map<Labels, Set<User>> users = new HashMap<>();

    Family(String name, String help, Kind kind) {
        this.name = name;
        this.help = help;
        this.kind = kind;
    }

    Kind kind() {
        return kind;
    }

    /** The series with these labels, made if there is none yet. */
    Series series(Labels labels, User user, Supplier<Series> maker) {
        Series found = series.computeIfAbsent(labels, key -> maker.get());
        if (found instanceof Reading) {
            throw new IllegalArgumentException(name + "{" + labels.text() + "} is read from a supplier");
        }
        users.computeIfAbsent(labels, key -> new HashSet<>()).add(user);
        return found;
    }

    /** Puts a series in the place of the one that may be there. */
    void replace(Labels labels, Series newest) {
        series.put(labels, newest);
        users.remove(labels);
    }

    void removeReadings(Object owner) {
        series.values().removeIf(one -> one instanceof Reading reading && reading.owner() == owner);
    }

    /** Removes the series whose users have all been uninstalled. */
    void removeAbandoned() {
        users.forEach((labels, bundles) -> {
            bundles.removeIf(User::isUninstalled);
            if (bundles.isEmpty()) {
                series.remove(labels);
            }
        });
        users.values().removeIf(Set::isEmpty);
    }

    boolean isEmpty() {
        return series.isEmpty();
    }

    void print(TextPage page) {
        if (series.isEmpty()) {
            return;
        }
        page.family(name, help, kind);
        series.forEach((labels, one) -> one.print(page, name, labels));
    }
}
