package dev.quoin.common.prometheus;

/**
 * Appends the lines of Prometheus's text format 0.0.4 to a page. The caller formats the numbers, because a member must print them
 * as Go does, whereas the tools print whole numbers without an exponent.
 */
public final class MetricsText {
    private MetricsText() {}

    /** Appends the two lines that precede the samples of a metric. */
    public static void family(StringBuilder page, String name, String type, String help) {
        page.append("# HELP ").append(name).append(' ');
        escape(page, help, false);
        page.append("\n# TYPE ").append(name).append(' ').append(type).append('\n');
    }

    /** Appends one sample. Its {@code labels} are empty, or were written by {@link #label}. */
    public static void sample(StringBuilder page, String name, String labels, String value) {
        page.append(name);
        if (!labels.isEmpty()) {
            page.append('{').append(labels).append('}');
        }
        page.append(' ').append(value).append('\n');
    }

    /** Appends a label to the text that stands between the braces of a sample. */
    public static void label(StringBuilder labels, String name, String value) {
        labels.append(labels.isEmpty() ? "" : ",").append(name).append("=\"");
        escape(labels, value, true);
        labels.append('"');
    }

    private static void escape(StringBuilder target, String value, boolean quotesToo) {
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            switch (c) {
                case '\\' -> target.append("\\\\");
                case '\n' -> target.append("\\n");
                case '"' -> target.append(quotesToo ? "\\\"" : "\"");
                default -> target.append(c);
            }
        }
    }
}
