package dev.quoin.api.settings;

import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/** Checks the configurations that users write, and passes the accepted ones on. Any thread; does not block. */
@ProviderType
public interface SettingsCheck {
    /**
     * Appended to a PID, names its last accepted configuration. Components read that one: its numbers are {@code Long}s,
     * durations in milliseconds, and its lists are arrays.
     */
    String EFFECTIVE = ".effective";

    /** One line for each bad or unknown key, with its PID; empty if there is none. */
    List<String> problems();
}
