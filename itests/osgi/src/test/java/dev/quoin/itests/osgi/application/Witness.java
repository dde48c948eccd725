package dev.quoin.itests.osgi.application;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;

/** Appends a line to a file when it is activated, and when it is deactivated. */
public final class Witness {
    private Object seen;

    public void bindCondition(Map<String, Object> properties) {
        seen = properties.get("quoin.singleton.token");
    }

    public void bindGreeter(Greeter greeter) {
        seen = greeter.greet("caller");
    }

    public void activate(Map<String, Object> properties) throws IOException {
        note(properties, "up " + (seen == null ? properties.get("value") : seen));
    }

    public void deactivate(Map<String, Object> properties) throws IOException {
        note(properties, "down");
    }

    private static void note(Map<String, Object> properties, String event) throws IOException {
        Files.writeString(
                Path.of((String) properties.get("journal")),
                properties.get("node") + " " + event + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }
}
