package dev.quoin.gocompat.text;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A grid with a centred header in capitals and cells aligned to the right. */
public final class Table {
    private Table() {}

    /** The lines, with the borders of the etcd whose minor version is {@code level}. */
    public static List<String> lines(List<String> header, List<List<String>> rows, int level) {
        int[] widths = header.stream().mapToInt(String::length).toArray();
        for (List<String> row : rows) {
            Arrays.setAll(widths, i -> Math.max(widths[i], row.get(i).length()));
        }
        String[] borders = (level >= 7 ? "┌┬┐─ ├┼┤─ └┴┘─ │" : "+++- +++- +++- |").split(" ", -1);
        List<String> lines = new ArrayList<>();
        lines.add(rule(widths, borders[0]));
        lines.add(row(header.stream().map(name -> name.toUpperCase(Locale.ROOT)).toList(), widths, borders[3], true));
        lines.add(rule(widths, borders[1]));
        rows.forEach(row -> lines.add(row(row, widths, borders[3], false)));
        lines.add(rule(widths, borders[2]));
        return lines;
    }

    /** @param border the left corner, the crossing, the right corner and the line */
    private static String rule(int[] widths, String border) {
        return IntStream.of(widths)
                .mapToObj(width -> border.substring(3).repeat(width + 2))
                .collect(Collectors.joining(border.substring(1, 2), border.substring(0, 1), border.substring(2, 3)));
    }

    private static String row(List<String> cells, int[] widths, String bar, boolean centred) {
        StringBuilder line = new StringBuilder(bar);
        for (int i = 0; i < widths.length; i++) {
            int gap = widths[i] - cells.get(i).length();
            int left = centred ? gap / 2 : gap;
            line.append(" ".repeat(left + 1))
                    .append(cells.get(i))
                    .append(" ".repeat(gap - left + 1))
                    .append(bar);
        }
        return line.toString();
    }
}
