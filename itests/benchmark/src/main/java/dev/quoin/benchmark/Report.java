package dev.quoin.benchmark;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Prints the Markdown tables, row by row. */
final class Report {
    private static final String REQUESTS =
            "| operation | etcd /s | Quoin | ÷ | etcd CPU µs | Quoin | ÷ | etcd p50 ms | Quoin "
                    + "| etcd p99 ms | Quoin |\n|---|---|---|---|---|---|---|---|---|---|---|";
    private static final String TOTALS = "| figure | etcd | Quoin | Quoin ÷ etcd |\n|---|--:|--:|--:|";
    private static final String DISTRIBUTIONS =
            "| distribution | features | bundles | tarball MiB | unpacked MiB | seconds to ready | resident MiB |\n"
                    + "|---|---|--:|--:|--:|--:|--:|";

    private static final String GROWTH =
            "| job | n | etcd CPU s at n | at 10n | × | Quoin at n | at 10n | × | ÷ at 10n |\n|---|---|---|---|---|---|---|---|---|";

    /** The medians of etcd and Quoin in each row that {@link #total} has printed. */
    private static final Map<String, double[]> MEDIANS = new HashMap<>();

    private static String table = "";
    private static boolean keeps;

    private Report() {}

    static void heading(String text) {
        System.out.println("\n## " + text);
        table = "";
    }

    /** One figure of one round, on the standard error, so that the tables stay apart. */
    static void progress(String what, double figure) {
        System.err.println("    " + what + ": " + number(figure));
    }

    static void row(Comparison comparison) {
        print(
                REQUESTS,
                comparison.name,
                number(comparison.etcd(Figures::perSecond)),
                number(comparison.quoin(Figures::perSecond)),
                ratio(comparison.ratio(Figures::perSecond)),
                number(comparison.etcd(Figures::cpuMicros)),
                number(comparison.quoin(Figures::cpuMicros)),
                ratio(comparison.ratio(Figures::cpuMicros)),
                number(comparison.etcd(Figures::p50Millis)),
                number(comparison.quoin(Figures::p50Millis)),
                number(comparison.etcd(Figures::p99Millis)),
                number(comparison.quoin(Figures::p99Millis)));
    }

    /** The medians and ranges of both, and the ratio of the medians. */
    static void total(String what, double[] ofEtcd, double[] ofQuoin) {
        double etcd = Comparison.median(ofEtcd);
        double quoin = Comparison.median(ofQuoin);
        if (keeps) {
            MEDIANS.put(what, new double[] {etcd, quoin});
        }
        print(TOTALS, what, spread(ofEtcd), spread(ofQuoin), ratio(quoin / etcd));
    }

    /** Says whether the following rows are of the age that {@link #summary} shows. */
    static void keepForSummary(boolean keep) {
        keeps = keep;
    }

    /** Repeats some rows of {@link #total} without their ranges, if all of them were measured. */
    static void summary(String heading, List<String> names) {
        if (!MEDIANS.keySet().containsAll(names)) {
            return;
        }
        heading(heading);
        for (String name : names) {
            double[] medians = requireNonNull(MEDIANS.get(name));
            print(TOTALS, name, number(medians[0]), number(medians[1]), ratio(medians[1] / medians[0]));
        }
    }

    static void distribution(String name, String features, long bundles, double... figures) {
        String cells = Arrays.stream(figures).mapToObj(Report::number).collect(joining(" | "));
        print(DISTRIBUTIONS, name, "`" + features + "`", Long.toString(bundles), cells);
    }

    /** Prints the CPU seconds of a job at the sizes n and 10n, and the factors by which they grow. */
    static void growth(String job, int n, double[] ofEtcd, double[] ofQuoin) {
        print(
                GROWTH,
                job,
                String.format(Locale.ROOT, "%,d", n),
                number(ofEtcd[0]),
                number(ofEtcd[1]),
                number(ofEtcd[1] / ofEtcd[0]),
                number(ofQuoin[0]),
                number(ofQuoin[1]),
                number(ofQuoin[1] / ofQuoin[0]),
                ratio(ofQuoin[1] / ofEtcd[1]));
    }

    static void print(String header, String... cells) {
        if (!table.equals(header)) {
            table = header;
            System.out.println("\n" + header);
        }
        System.out.println("| " + String.join(" | ", cells) + " |");
    }

    private static String spread(double[] values) {
        DoubleSummaryStatistics all = Arrays.stream(values).summaryStatistics();
        return number(Comparison.median(values))
                + (values.length == 1 ? "" : " (" + number(all.getMin()) + "–" + number(all.getMax()) + ")");
    }

    static String number(double value) {
        return String.format(
                Locale.ROOT,
                value >= 100 || value == 0 ? "%,.0f" : value >= 10 ? "%.1f" : value >= 0.1 ? "%.2f" : "%.3f",
                value);
    }

    static String ratio(double value) {
        return Double.isFinite(value) ? String.format(Locale.ROOT, "%.2f", value) : "";
    }
}
