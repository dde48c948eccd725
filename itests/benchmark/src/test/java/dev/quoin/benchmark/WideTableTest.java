package dev.quoin.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.benchmark.WideTable.Row;
import java.util.List;
import org.junit.jupiter.api.Test;

class WideTableTest {

    @Test
    void showsMultiplesOfEtcdWithTheRowOfTheLowestSpeedFirst() {
        WideTable table = new WideTable();
        Row even = new Row("even", 256, "bytes");
        Row uneven = new Row("uneven", 1, "keys");
        table.add(even, quoinTakes(1, 0.5));
        table.add(uneven, quoinTakes(0.1, 1));
        table.add(even, quoinTakes(1, 0.25));
        table.add(uneven, quoinTakes(2, 4));

        assertThat(table.lines())
                .containsExactly(
                        List.of("uneven", "1 and 10 keys", "10.00", "0.50", "1.00", "0.25"),
                        List.of("even", "256 and 2,560 bytes", "1.00", "1.00", "2.00", "4.00"));
    }

    /** etcd takes one second of either kind. */
    private static Comparison quoinTakes(double seconds, double cpuSeconds) {
        Comparison result = new Comparison("");
        result.add(Figures.of(100, 1, 1), Figures.of(100, seconds, cpuSeconds));
        return result;
    }
}
