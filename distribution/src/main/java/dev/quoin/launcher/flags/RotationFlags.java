package dev.quoin.launcher.flags;

import dev.quoin.launcher.flags.Refusal.Form;
import dev.quoin.lib.log.LogRotation;
import dev.quoin.lib.log.LogSettings;
import dev.quoin.settings.flags.Settings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;

/** Reads {@code --enable-log-rotation} and {@code --log-rotation-config-json}. */
final class RotationFlags {

    private static final Set<String> NOT_FILES = Set.of("default", "stderr", "stdout", LogSettings.JOURNAL);
    private static final int DEFAULT_MEGABYTES = 100;
    private static final int NUMBER_MAX = 999_999_999;

    private RotationFlags() {}

    /** Returns null if rotation is off, without parsing its configuration. */
    static @Nullable LogRotation of(Settings settings, List<String> outputs) throws Refusal {
        if (!settings.isOn("enable-log-rotation")) {
            return null;
        }
        long files = outputs.stream().filter(name -> !NOT_FILES.contains(name)).count();
        if (files > 1 || (files == 0 && outputs.size() == 1)) {
            throw new Refusal(
                    Form.VERIFY, "--log-outputs requires a single file path when --log-rotate-config-json is defined");
        }
        Map<String, Object> config = parse(settings.text("log-rotation-config-json"));
        long megabytes = number(config, "maxsize");
        return new LogRotation(
                (megabytes == 0 ? DEFAULT_MEGABYTES : megabytes) << 20,
                number(config, "maxage"),
                number(config, "maxbackups"),
                isOn(config, "localtime"),
                isOn(config, "compress"));
    }

    /** JSON is a subset of YAML, whose parser the launcher has. As in Go, keys match in any case. */
    private static Map<String, Object> parse(String json) throws Refusal {
        String problem = "expected a JSON object such as {\"maxsize\": 100}";
        try {
            Object parsed = new Yaml(new SafeConstructor(new LoaderOptions())).load(json.replace('\t', ' '));
            if (json.strip().startsWith("{") && parsed instanceof Map<?, ?> entries) {
                Map<String, Object> config = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
                entries.forEach((key, value) -> config.put(String.valueOf(key), value));
                // YAML reads {maxsize:5} as one key without a value.
                if (config.keySet().stream().noneMatch(key -> key.contains(":"))) {
                    return config;
                }
            }
        } catch (YAMLException | IllegalArgumentException | ClassCastException e) {
            // SnakeYAML throws the last two for a broken escape, and for a value that does not fit its tag.
            problem += ": " + String.valueOf(e.getMessage()).replaceAll("\\s+", " ");
        }
        throw new Refusal(Form.VERIFY, "improperly formatted log rotation config: " + problem);
    }

    private static int number(Map<String, Object> config, String key) throws Refusal {
        Object value = config.get(key);
        if (value == null) {
            return 0;
        }
        if (value instanceof Integer number && number >= 0 && number <= NUMBER_MAX) {
            return number;
        }
        throw invalid(key, "a whole number from 0 to " + NUMBER_MAX);
    }

    private static boolean isOn(Map<String, Object> config, String key) throws Refusal {
        Object value = config.get(key);
        if (value != null && !(value instanceof Boolean)) {
            throw invalid(key, "true or false");
        }
        return Boolean.TRUE.equals(value);
    }

    private static Refusal invalid(String key, String expected) {
        return new Refusal(Form.VERIFY, "invalid log rotation config: \"" + key + "\" must be " + expected);
    }
}
