package dev.quoin.v2.cluster;

import com.google.gson.JsonParseException;
import dev.quoin.v2.http.Exchange;
import dev.quoin.v2.http.HttpError;
import dev.quoin.v2.http.JsonInput;
import java.io.IOException;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.osgi.framework.FrameworkUtil;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;

/** Serves {@code /config/local/log}: sets this member's log level until its next start. */
public final class LogLevelHandler {

    public static final String PATH = "/config/local/log";

    private static final JsonInput.Fields FIELDS = new JsonInput.Fields(List.of("Level"), List.of(), Map.of());
    private static final String LOG_PID = "dev.quoin.log";

    private final ConfigurationAdmin configurations;

    public LogLevelHandler(ConfigurationAdmin configurations) {
        this.configurations = configurations;
    }

    public void handle(Exchange exchange) {
        if (!exchange.allows("PUT")) {
            return;
        }
        try {
            String level = level(exchange.jsonBody(FIELDS).text("Level"));
            Configuration log = configurations.getConfiguration(LOG_PID, "?");
            Dictionary<String, Object> properties = Objects.requireNonNullElseGet(
                    log.getProperties(), () -> FrameworkUtil.asDictionary(new HashMap<String, Object>()));
            properties.put("log-level", level);
            log.update(properties);
            exchange.respond(204);
        } catch (JsonParseException e) {
            exchange.fail(new HttpError(400, "Invalid json body"));
        } catch (HttpError | IOException e) {
            exchange.fail(e);
        }
    }

    /** The value of {@code --log-level} for one of capnslog's names, letters or numbers. */
    private static String level(String name) throws HttpError {
        return switch (name.toUpperCase(Locale.ROOT)) {
            case "CRITICAL", "C" -> "panic";
            case "ERROR", "E", "0" -> "error";
            case "WARNING", "W", "1" -> "warn";
            case "NOTICE", "N", "2", "INFO", "I", "3" -> "info";
            case "DEBUG", "D", "4", "TRACE", "T", "5" -> "debug";
            default -> throw new HttpError(400, "Invalid log level " + name);
        };
    }
}
