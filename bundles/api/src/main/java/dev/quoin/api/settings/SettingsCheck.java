package dev.quoin.api.settings;

import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Reports errors in the configurations that users write. The provider validates each configuration and publishes the
 * accepted ones for components to read. This service is thread-safe and does not block.
 */
@ProviderType
public interface SettingsCheck {
    /**
     * The suffix that turns a configuration's PID into the PID of its last accepted version, which components read. In
     * that version numbers are {@code Long} values, durations are in milliseconds, and lists are arrays.
     */
    String EFFECTIVE = ".effective";

    /** Returns a message for each invalid or unknown configuration key, including its PID. */
    List<String> problems();
}
