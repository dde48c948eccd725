package dev.quoin.operator.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class MetricsTextTest {
    @Test
    void escapesLabelsKeepsTheirOrderAndPrintsWholeNumbersWithoutAnExponent() {
        Metrics metrics = new Metrics();
        metrics.gauge("time", "The \"time\".").set(1_700_000_000, "z", "a\"b\\c\n", "a", "");
        metrics.counter("count", "A count.").add(0.5);

        assertThat(metrics.text().lines())
                .containsExactly(
                        "# HELP count A count.",
                        "# TYPE count counter",
                        "count 0.5",
                        "# HELP time The \"time\".",
                        "# TYPE time gauge",
                        "time{z=\"a\\\"b\\\\c\\n\",a=\"\"} 1700000000");
    }
}
