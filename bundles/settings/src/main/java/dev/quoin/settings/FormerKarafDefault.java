package dev.quoin.settings;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a member on Karaf's former default directory, {@code data/quoin}, when the feature writes its files again, as in an image
 * with a volume for {@code data/}. It would otherwise start empty in the present default.
 */
final class FormerKarafDefault {
    private static final String KEY = "data-dir";

    private FormerKarafDefault() {}

    /** {@code property} reads the framework's properties. */
    static Map<String, Object> keep(Map<String, Object> given, UnaryOperator<@Nullable String> property) {
        String base = property.apply("karaf.base");
        String data = property.apply("karaf.data");
        if (base == null || data == null || !(base + "/quoin-data").equals(given.get(KEY))) {
            return given;
        }
        if (Files.exists(Path.of(base, "quoin-data", "member")) || !Files.exists(Path.of(data, "quoin", "member"))) {
            return given;
        }
        Map<String, Object> kept = new HashMap<>(given);
        kept.put(KEY, data + "/quoin");
        return kept;
    }
}
