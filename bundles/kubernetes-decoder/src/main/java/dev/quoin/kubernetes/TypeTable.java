package dev.quoin.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The built-in Kubernetes types, from the generated resource {@code types.txt}.
 *
 * <p>A line is {@code apiVersion,Kind TYPE}, or {@code TYPE FIELD...} for a struct. A field is
 * {@code number:jsonName:type:options}; an empty name means inline, and the options are {@code e} for omitempty and
 * {@code z} for omitzero. A type may begin with {@code *} (pointer), {@code []} (list), <code>{}</code> (map from strings)
 * or {@code <>} (list in a wrapper message).
 */
final class TypeTable {
    record Field(int number, String name, String type, boolean omitEmpty, boolean omitZero) {}

    private final Map<String, String> lines = new HashMap<>();
    private final Map<String, List<Field>> parsed = new HashMap<>();

    private TypeTable() {}

    static TypeTable load() throws IOException {
        TypeTable table = new TypeTable();
        try (InputStream resource = Objects.requireNonNull(TypeTable.class.getResourceAsStream("types.txt"))) {
            new String(resource.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .forEach(line -> {
                        String[] parts = line.split(" ", 2);
                        table.lines.put(parts[0], parts.length == 1 ? "" : parts[1]);
                    });
        }
        return table;
    }

    /** Every {@code apiVersion,Kind}. */
    List<String> kinds() {
        return lines.keySet().stream().filter(name -> name.contains(",")).toList();
    }

    Optional<String> typeOf(String apiVersion, String kind) {
        return Optional.ofNullable(lines.get(apiVersion + "," + kind));
    }

    List<Field> fields(String type) {
        return parsed.computeIfAbsent(
                type,
                name -> Stream.of(Objects.requireNonNull(lines.get(name), name).split(" ", -1))
                        .filter(field -> !field.isEmpty())
                        .map(field -> field.split(":", -1))
                        .map(part -> new Field(
                                Integer.parseInt(part[0]),
                                part[1],
                                part[2],
                                part[3].contains("e"),
                                part[3].contains("z")))
                        .toList());
    }
}
