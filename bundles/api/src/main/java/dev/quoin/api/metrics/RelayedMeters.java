package dev.quoin.api.metrics;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.stream.Stream;

/**
 * Meters that forward to the currently bound {@link Meters} service, or to {@link Meters#NONE} if there is none. A
 * component creates its meters here once, and binds and unbinds the service through a dynamic optional reference.
 * Thread-safe.
 *
 * <p>Each meter is kept by name and labels for the life of this object, so that a service bound later gets it too. A
 * meter that throws is logged and no longer used, because meters are called on threads that must not die.
 */
public final class RelayedMeters implements Meters {

    private final Map<List<String>, Relay> relays = new LinkedHashMap<>();
    private Meters target = NONE;

    /** Forwards all existing and future meters to the given service from now on. */
    public synchronized void bind(Meters next) {
        target = next;
        relays.values().forEach(relay -> connect(relay, next));
    }

    /** Stops forwarding to the given service. It does nothing if another service has been bound since. */
    public synchronized void unbind(Meters gone) {
        if (target == gone) {
            bind(NONE);
        }
    }

    @Override
    public synchronized Counter counter(String name, String help, String... labels) {
        return (Counter) relays.computeIfAbsent(key(name, labels), key -> {
            RelayedCounter made = new RelayedCounter(name, help, labels);
            connect(made, target);
            return made;
        });
    }

    @Override
    public void counter(String name, String help, DoubleSupplier value, String... labels) {
        read(key(name, labels), meters -> meters.counter(name, help, value, labels));
    }

    @Override
    public void gauge(String name, String help, DoubleSupplier value, String... labels) {
        read(key(name, labels), meters -> meters.gauge(name, help, value, labels));
    }

    private synchronized void read(List<String> key, Relay newest) {
        relays.put(key, newest);
        connect(newest, target);
    }

    @Override
    public synchronized Histogram histogram(String name, String help, double[] bounds, String... labels) {
        return (Histogram) relays.computeIfAbsent(key(name, labels), key -> {
            RelayedHistogram made = new RelayedHistogram(name, help, bounds, labels);
            connect(made, target);
            return made;
        });
    }

    private static void connect(Relay relay, Meters meters) {
        try {
            relay.connect(meters);
        } catch (Throwable e) {
            failed(relay, e);
        }
    }

    private static void failed(Relay relay, Throwable cause) {
        relay.connect(NONE);
        System.getLogger(RelayedMeters.class.getName())
                .log(System.Logger.Level.ERROR, "a meter failed, and is no longer updated", cause);
    }

    private static List<String> key(String name, String... labels) {
        return Stream.concat(Stream.of(name), Arrays.stream(labels)).toList();
    }

    /** Makes its meter again wherever it is connected. */
    private interface Relay {
        void connect(Meters meters);
    }

    private static final class RelayedCounter implements Relay, Counter {

        private final String name;
        private final String help;
        private final String[] labels;
        private volatile Counter counter = amount -> {};

        RelayedCounter(String name, String help, String... labels) {
            this.name = name;
            this.help = help;
            this.labels = labels;
        }

        @Override
        public void connect(Meters meters) {
            counter = meters.counter(name, help, labels);
        }

        @Override
        public void add(long amount) {
            try {
                counter.add(amount);
            } catch (Throwable e) {
                failed(this, e);
            }
        }
    }

    private static final class RelayedHistogram implements Relay, Histogram {

        private final String name;
        private final String help;
        private final double[] bounds;
        private final String[] labels;
        private volatile Histogram histogram = value -> {};

        RelayedHistogram(String name, String help, double[] bounds, String... labels) {
            this.name = name;
            this.help = help;
            this.bounds = bounds;
            this.labels = labels;
        }

        @Override
        public void connect(Meters meters) {
            histogram = meters.histogram(name, help, bounds, labels);
        }

        @Override
        public void observe(double value) {
            try {
                histogram.observe(value);
            } catch (Throwable e) {
                failed(this, e);
            }
        }
    }
}
