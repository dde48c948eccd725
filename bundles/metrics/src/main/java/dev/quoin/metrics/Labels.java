package dev.quoin.metrics;

import dev.quoin.common.prometheus.MetricsText;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The labels of one series.
 *
 * @param text names and values as they are printed between the braces, in the order of the names
 */
record Labels(String text) implements Comparable<Labels> {

    private static final Pattern NAME = Pattern.compile("[a-zA-Z_][a-zA-Z0-9_]*");

    static Labels of(Kind kind, String... namesAndValues) {
        if (namesAndValues.length % 2 != 0) {
            throw new IllegalArgumentException("label " + namesAndValues[namesAndValues.length - 1] + " has no value");
        }
        Map<String, String> sorted = new TreeMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            String name = namesAndValues[i];
            // Every sample has __name__ already, and every bucket le.
            if (!NAME.matcher(name).matches()
                    || name.equals("__name__")
                    || (kind == Kind.HISTOGRAM && name.equals("le"))) {
                throw new IllegalArgumentException("no label of a " + kind.text() + " can be named " + name);
            }
            sorted.put(name, Objects.requireNonNull(namesAndValues[i + 1], () -> "label " + name + " has no value"));
        }
        StringBuilder text = new StringBuilder();
        sorted.forEach((name, value) -> MetricsText.label(text, name, value));
        return new Labels(text.toString());
    }

    /** These labels and another behind them. */
    String with(String name, String value) {
        return (text.isEmpty() ? "" : text + ",") + name + "=\"" + value + "\"";
    }

    @Override
    public int compareTo(Labels other) {
        return text.compareTo(other.text);
    }
}
