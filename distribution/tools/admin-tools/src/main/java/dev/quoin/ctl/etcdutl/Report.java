package dev.quoin.ctl.etcdutl;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A result of one row, in one of etcd's output formats. */
final class Report {
    static final Set<String> FORMATS = Set.of("simple", "json", "table", "fields");

    private final String format;
    private final int level;
    private final List<String> heads = new ArrayList<>();
    private final List<String> cells = new ArrayList<>();
    private final List<String> fields = new ArrayList<>();
    private final JsonObject json = new JsonObject();

    Report(String format, int level) {
        this.format = format;
        this.level = level;
    }

    /** Adds a column. Each format has its own name for it; {@code cell} is the value as simple and table show it. */
    Report add(String head, String jsonName, String fieldName, Object value, String cell) {
        heads.add(head.toUpperCase(Locale.ROOT));
        cells.add(cell);
        fields.add("\"" + fieldName + "\" : " + value);
        json.add(jsonName, value instanceof Number number ? new JsonPrimitive(number) : new JsonPrimitive(cell));
        return this;
    }

    Report add(String head, String jsonName, String fieldName, Object value) {
        return add(head, jsonName, fieldName, value, value.toString());
    }

    /** In powers of 1000, with one decimal below 10. */
    static String size(long bytes) {
        int unit = (Long.toString(bytes).length() - 1) / 3;
        double value = Math.floor(bytes / Math.pow(1000, unit) * 10 + 0.5) / 10;
        return (value < 10 ? Double.toString(value) : Long.toString((long) Math.rint(value))) + " "
                + List.of("B", "kB", "MB", "GB", "TB", "PB", "EB").get(unit);
    }

    @Override
    public String toString() {
        return switch (format) {
            case "json" -> json.toString();
            case "fields" -> String.join("\n", fields);
            case "table" -> level >= 7 ? table("┌┬┐─", "├┼┤─", "└┴┘─", "│") : table("+++-", "+++-", "+++-", "|");
            default -> String.join(", ", cells);
        };
    }

    private String table(String top, String middle, String bottom, String bar) {
        return String.join("\n", rule(top), row(heads, bar, true), rule(middle), row(cells, bar, false), rule(bottom));
    }

    /** {@code border} is the left corner, the crossing, the right corner and the line. */
    private String rule(String border) {
        return IntStream.range(0, heads.size())
                .mapToObj(column -> border.substring(3).repeat(width(column) + 2))
                .collect(Collectors.joining(border.substring(1, 2), border.substring(0, 1), border.substring(2, 3)));
    }

    private String row(List<String> texts, String bar, boolean centered) {
        StringBuilder line = new StringBuilder(bar);
        for (int column = 0; column < texts.size(); column++) {
            int gap = width(column) - texts.get(column).length();
            int left = centered ? gap / 2 : gap;
            line.append(" ".repeat(left + 1) + texts.get(column) + " ".repeat(gap - left + 1) + bar);
        }
        return line.toString();
    }

    private int width(int column) {
        return Math.max(heads.get(column).length(), cells.get(column).length());
    }
}
