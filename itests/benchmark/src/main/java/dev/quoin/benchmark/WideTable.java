package dev.quoin.benchmark;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The table of {@code --wide}. Its figures are multiples of etcd's, so more is better in every column. */
final class WideTable {
    static final int LARGE_FACTOR = 10;

    private static final String HEADER =
            "| load | small and large input | speed, small | speed, large | per CPU second, small "
                    + "| per CPU second, large |\n|---|---|--:|--:|--:|--:|";

    private final Map<Row, List<Comparison>> results = new LinkedHashMap<>();

    /**
     * A load, and the input that it varies.
     *
     * @param small the size of the small input, in the unit
     */
    record Row(String name, int small, String unit) {
        int large() {
            return LARGE_FACTOR * small;
        }
    }

    /** Takes the result for the small input first, and then that for the large one. */
    void add(Row row, Comparison result) {
        results.computeIfAbsent(row, _ -> new ArrayList<>()).add(result);
    }

    void print() {
        lines().forEach(cells -> Report.print(HEADER, cells.toArray(String[]::new)));
    }

    /** The cells of all rows, ordered by the lower of their two speeds. */
    List<List<String>> lines() {
        return results.entrySet().stream()
                .sorted(Comparator.comparingDouble(entry -> Math.min(
                        speed(entry.getValue().getFirst()),
                        speed(entry.getValue().getLast()))))
                .map(entry -> cells(
                        entry.getKey(),
                        entry.getValue().getFirst(),
                        entry.getValue().getLast()))
                .toList();
    }

    private static List<String> cells(Row row, Comparison small, Comparison large) {
        return List.of(
                row.name(),
                String.format(Locale.ROOT, "%,d and %,d %s", row.small(), row.large(), row.unit()),
                Report.ratio(speed(small)),
                Report.ratio(speed(large)),
                Report.ratio(workPerCpuSecond(small)),
                Report.ratio(workPerCpuSecond(large)));
    }

    private static double speed(Comparison result) {
        return result.ratio(Figures::perSecond);
    }

    private static double workPerCpuSecond(Comparison result) {
        return 1 / result.ratio(Figures::cpuMicros);
    }
}
