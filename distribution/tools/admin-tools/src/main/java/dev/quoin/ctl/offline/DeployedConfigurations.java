package dev.quoin.ctl.offline;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.Setting;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads the configurations that a member has from its cluster's deployment, from the member's own copy. */
final class DeployedConfigurations {

    private static final int SECRET_BYTES_MAX = 1 << 20;

    /** The part of {@code quoin.deploy/state.json} that is needed. */
    private record State(@Nullable Content running) {}

    private DeployedConfigurations() {}

    /** Leaves out a configuration whose file or variable this process lacks. A provider that needs it is then reported as unconfigured. */
    static Map<String, Map<String, Object>> of(Path dataDirectory) throws IOException {
        Path file = dataDirectory.resolve("quoin.deploy").resolve("state.json");
        State state;
        try {
            state = Files.exists(file) ? new Gson().fromJson(Files.readString(file), State.class) : null;
        } catch (JsonParseException e) {
            throw new IOException(
                    file + " is damaged; delete it, and the member takes the deployment from the cluster", e);
        }
        Content running = state == null ? null : state.running();
        Map<String, Map<String, Object>> all = new TreeMap<>();
        if (running != null) {
            running.configurations().forEach((pid, settings) -> {
                Map<String, Object> values = new TreeMap<>();
                settings.forEach((key, setting) -> value(setting).ifPresent(value -> values.put(key, value)));
                // The framework must not start a member.
                if (values.size() == settings.size() && !pid.startsWith("dev.quoin.member")) {
                    all.put(pid, values);
                }
            });
        }
        return all;
    }

    private static Optional<?> value(Setting setting) {
        List<String> values = setting.values();
        return switch (setting.kind()) {
            case TEXT -> Optional.of(values.getFirst());
            case LIST -> Optional.of(values.toArray(String[]::new));
            case ENV -> Optional.ofNullable(System.getenv(values.getFirst()));
            case FILE -> secret(Path.of(values.getFirst()));
        };
    }

    private static Optional<String> secret(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return Optional.of(Setting.ofFile(in.readNBytes(SECRET_BYTES_MAX)));
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }
}
