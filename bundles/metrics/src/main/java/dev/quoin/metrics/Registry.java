package dev.quoin.metrics;

import dev.quoin.api.metrics.Counter;
import dev.quoin.api.metrics.Histogram;
import dev.quoin.api.metrics.Meters;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.DoubleSupplier;
import java.util.regex.Pattern;

/**
 * All families by name. Prometheus drops a whole scrape for one line that it cannot parse, so a meter that could not be
 * printed is refused when it is asked for, and leaves nothing behind.
 */
final class Registry implements Meters {

    private static final Pattern NAME = Pattern.compile("[a-zA-Z_:][a-zA-Z0-9_:]*");
    private static final List<String> HISTOGRAM_SUFFIXES = List.of("_bucket", "_sum", "_count");

    private final Map<String, Family> families = new ConcurrentSkipListMap<>();

    @Override
    public Counter counter(String name, String help, String... labels) {
        return counter(User.SELF, name, help, labels);
    }

    @Override
    public void counter(String name, String help, DoubleSupplier value, String... labels) {
        read(name, help, Kind.COUNTER, new Reading(value, this), labels);
    }

    synchronized Counter counter(User user, String name, String help, String... labels) {
        Family family = family(name, help, Kind.COUNTER);
        Series counter = family.series(Labels.of(Kind.COUNTER, labels), user, AddingCounter::new);
        families.put(name, family);
        return (Counter) counter;
    }

    @Override
    public void gauge(String name, String help, DoubleSupplier value, String... labels) {
        read(name, help, Kind.GAUGE, new Reading(value, this), labels);
    }

    @Override
    public Histogram histogram(String name, String help, double[] bounds, String... labels) {
        return histogram(User.SELF, name, help, bounds, labels);
    }

    synchronized Histogram histogram(User user, String name, String help, double[] bounds, String... labels) {
        Family family = family(name, help, Kind.HISTOGRAM);
        Series histogram = family.series(Labels.of(Kind.HISTOGRAM, labels), user, () -> new BucketHistogram(bounds));
        families.put(name, family);
        return (Histogram) histogram;
    }

    synchronized void read(String name, String help, Kind kind, Reading reading, String... labels) {
        Objects.requireNonNull(reading.value(), () -> name + " has no supplier");
        Family family = family(name, help, kind);
        family.replace(Labels.of(kind, labels), reading);
        families.put(name, family);
    }

    synchronized void removeReadings(Object owner) {
        families.values().forEach(family -> family.removeReadings(owner));
        families.values().removeIf(Family::isEmpty);
    }

    /** Removes the meters that only uninstalled bundles have asked for, which also frees their names. */
    synchronized void removeAbandoned() {
        families.values().forEach(Family::removeAbandoned);
        families.values().removeIf(Family::isEmpty);
    }

    /** The whole page. */
    TextPage page() {
        removeAbandoned();
        TextPage page = new TextPage();
        families.values().forEach(family -> family.print(page));
        return page;
    }

    /** The family of this name, or a new one, which the caller adds once it has a series. */
    private Family family(String name, String help, Kind kind) {
        Family family = families.get(name);
        if (family == null) {
            checkNewName(name, kind);
            return new Family(name, Objects.requireNonNull(help, () -> name + " has no help text"), kind);
        }
        if (family.kind() != kind) {
            throw new IllegalArgumentException(name + " is a " + family.kind().text() + ", not a " + kind.text());
        }
        return family;
    }

    private void checkNewName(String name, Kind kind) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("no metric can be named " + name);
        }
        for (String suffix : HISTOGRAM_SUFFIXES) {
            if (kind == Kind.HISTOGRAM && families.containsKey(name + suffix)) {
                throw new IllegalArgumentException(
                        "the histogram " + name + " needs the name " + name + suffix + ", which another metric has");
            }
            Family stem =
                    name.endsWith(suffix) ? families.get(name.substring(0, name.length() - suffix.length())) : null;
            if (stem != null && stem.kind() == Kind.HISTOGRAM) {
                throw new IllegalArgumentException("the name " + name + " belongs to a histogram");
            }
        }
    }
}
