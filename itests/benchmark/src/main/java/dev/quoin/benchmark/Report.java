package dev.quoin.benchmark;

import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.Locale;

/** Prints the Markdown tables, row by row. */
final class Report {
    private static final String REQUESTS =
            "| operation | etcd /s | Quoin | ÷ | etcd CPU µs | Quoin | ÷ | etcd p50 ms | Quoin "
                    + "| etcd p99 ms | Quoin |\n|---|---|---|---|---|---|---|---|---|---|---|";
    private static final String TOTALS = "| figure | etcd | Quoin | ÷ |\n|---|---|---|---|";

    private static final String GROWTH =
            "| job | n | etcd CPU s at n | at 10n | × | Quoin at n | at 10n | × | ÷ at 10n |\n|---|---|---|---|---|---|---|---|---|";
    private static String table = "";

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
        print(
                TOTALS,
                what,
                spread(ofEtcd),
                spread(ofQuoin),
                ratio(Comparison.median(ofQuoin) / Comparison.median(ofEtcd)));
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

    private static void print(String header, String... cells) {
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

    private static String number(double value) {
        return String.format(
                Locale.ROOT, value >= 100 ? "%,.0f" : value >= 10 ? "%.1f" : value >= 0.1 ? "%.2f" : "%.3f", value);
    }

    private static String ratio(double value) {
        return Double.isFinite(value) ? String.format(Locale.ROOT, "%.2f", value) : "";
    }
}
