package dev.quoin.operator.runtime;

import dev.quoin.common.prometheus.MetricsText;
import java.util.Map;
import java.util.TreeMap;

/**
 * The operator's metrics in Prometheus's text format. Prometheus's Java client cannot produce coreos's names: it appends
 * {@code _total} to counters and refuses names that end in {@code _created}.
 *
 * <p>Labels are given as name, value, name, value.
 */
public final class Metrics {
    private static final double[] BUCKETS = {0.1, 0.2, 0.4, 0.8, 1.6, 3.2, 6.4, 12.8, 25.6, 51.2};

    private final Map<String, Family> families = new TreeMap<>();

    public Family counter(String name, String help) {
        return family(name, "counter", help);
    }

    public Family gauge(String name, String help) {
        return family(name, "gauge", help);
    }

    /** A histogram of seconds. */
    public Family histogram(String name, String help) {
        return family(name, "histogram", help);
    }

    private synchronized Family family(String name, String type, String help) {
        return families.computeIfAbsent(name, key -> new Family(name, type, help));
    }

    public synchronized String text() {
        StringBuilder text = new StringBuilder();
        families.values().forEach(family -> family.appendTo(text));
        return text.toString();
    }

    /** All series of one name. */
    public static final class Family {
        private final String name;
        private final String type;
        private final String help;

        /** By label text: the value or sum, then a histogram's count, then its buckets. */
        private final Map<String, double[]> series = new TreeMap<>();

        private Family(String name, String type, String help) {
            this.name = name;
            this.type = type;
            this.help = help;
        }

        public synchronized void add(double amount, String... labels) {
            values(labels)[0] += amount;
        }

        public synchronized void set(double value, String... labels) {
            values(labels)[0] = value;
        }

        public synchronized void observe(double seconds, String... labels) {
            double[] values = values(labels);
            values[0] += seconds;
            values[1]++;
            for (int i = 0; i < BUCKETS.length; i++) {
                values[2 + i] += seconds <= BUCKETS[i] ? 1 : 0;
            }
        }

        public synchronized void remove(String... labels) {
            series.remove(labelText(labels));
        }

        private double[] values(String... labels) {
            return series.computeIfAbsent(labelText(labels), key -> new double[2 + BUCKETS.length]);
        }

        private static String labelText(String... labels) {
            StringBuilder text = new StringBuilder();
            for (int i = 0; i < labels.length; i += 2) {
                MetricsText.label(text, labels[i], labels[i + 1]);
            }
            return text.toString();
        }

        private synchronized void appendTo(StringBuilder text) {
            MetricsText.family(text, name, type, help);
            series.forEach((labels, values) -> {
                if (!type.equals("histogram")) {
                    line(text, "", labels, values[0]);
                    return;
                }
                String le = labels + (labels.isEmpty() ? "" : ",") + "le=";
                for (int i = 0; i < BUCKETS.length; i++) {
                    line(text, "_bucket", le + "\"" + BUCKETS[i] + "\"", values[2 + i]);
                }
                line(text, "_bucket", le + "\"+Inf\"", values[1]);
                line(text, "_sum", labels, values[0]);
                line(text, "_count", labels, values[1]);
            });
        }

        private void line(StringBuilder text, String suffix, String labels, double value) {
            String number = value == Math.rint(value) ? Long.toString((long) value) : Double.toString(value);
            MetricsText.sample(text, name + suffix, labels, number);
        }
    }
}
