package dev.quoin.metrics;

import dev.quoin.common.prometheus.MetricsText;
import java.nio.charset.StandardCharsets;

/** Builds a page of metrics, and prints its numbers as Go does, so that the page reads like etcd's. */
final class TextPage {

    /** Below this, Go prints whole numbers without an exponent. */
    private static final long PLAIN_LIMIT = 1_000_000;

    private final StringBuilder text = new StringBuilder(32 << 10);

    void family(String name, String help, Kind kind) {
        MetricsText.family(text, name, kind.text(), help);
    }

    void sample(String name, String labels, double value) {
        MetricsText.sample(text, name, labels, GoNumber.text(value));
    }

    void sample(String name, String labels, long value) {
        if (value < 0 || value >= PLAIN_LIMIT) {
            sample(name, labels, (double) value);
            return;
        }
        MetricsText.sample(text, name, labels, Long.toString(value));
    }

    byte[] bytes() {
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }
}
