package dev.quoin.proxy.host;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the values of configuration properties. */
public final class Settings {
    private Settings() {}

    /** A list may arrive as an array or as one comma-separated string. */
    public static List<String> list(String[] values) {
        return Arrays.stream(String.join(",", values).split(",", -1))
                .map(String::strip)
                .filter(value -> !value.isEmpty())
                .toList();
    }

    public static @Nullable Path file(String name) {
        return name.isEmpty() ? null : Path.of(name);
    }
}
