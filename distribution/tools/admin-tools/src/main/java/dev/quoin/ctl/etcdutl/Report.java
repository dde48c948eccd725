package dev.quoin.ctl.etcdutl;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import dev.quoin.gocompat.text.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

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
        heads.add(head);
        cells.add(cell);
        fields.add("\"" + fieldName + "\" : " + value);
        json.add(jsonName, value instanceof Number number ? new JsonPrimitive(number) : new JsonPrimitive(cell));
        return this;
    }

    Report add(String head, String jsonName, String fieldName, Object value) {
        return add(head, jsonName, fieldName, value, value.toString());
    }

    @Override
    public String toString() {
        return switch (format) {
            case "json" -> json.toString();
            case "fields" -> String.join("\n", fields);
            case "table" -> String.join("\n", Table.lines(heads, List.of(cells), level));
            default -> String.join(", ", cells);
        };
    }
}
