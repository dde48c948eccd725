package dev.quoin.api.join;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The values of {@code --join} and of the flags that begin with {@code --join-}. It is immutable. */
public final class JoinSettings {
    private final Map<String, String> flags = new HashMap<>();

    private JoinSettings(Map<String, ?> properties) {
        properties.forEach((name, value) -> {
            if (name.equals("join") || name.startsWith("join-")) {
                flags.put(name, value instanceof String[] list ? String.join(",", list) : String.valueOf(value));
            }
        });
    }

    /** Takes the flags from a component's properties. */
    public static JoinSettings of(Map<String, ?> properties) {
        return new JoinSettings(properties);
    }

    /** Returns the value of a flag, which is named without its leading dashes; empty if it is not set. */
    public String get(String flag) {
        return flags.getOrDefault(flag, "");
    }

    /** Returns whether the member may get its membership only by joining. */
    public boolean isSet() {
        return !get("join").isEmpty();
    }

    /** Returns the client URLs in {@code --join}. */
    public List<String> endpoints() {
        return Stream.of(get("join").split(",", -1))
                .map(String::strip)
                .filter(url -> !url.isEmpty())
                .toList();
    }
}
