package dev.quoin.settings;

import dev.quoin.api.settings.SettingsCheck;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.Dictionary;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;

/** Keeps the effective configurations in Config Admin, which delivers them and keeps them over a restart. */
final class ConfigAdminStore implements EffectiveSettings.Store {
    /** Any bundle may receive the configuration. */
    private static final String ANY_LOCATION = "?";

    /** The keys that may hold a password. */
    private static final Set<String> PASSWORDS =
            Set.of("join-user", "join-password", "discovery-user", "discovery-password");

    private final ConfigurationAdmin admin;

    ConfigAdminStore(ConfigurationAdmin admin) {
        this.admin = admin;
    }

    @Override
    public @Nullable Map<String, Object> read(String pid) throws IOException {
        return stored(pid + SettingsCheck.EFFECTIVE);
    }

    /**
     * Returns a delivered configuration with its passwords as the user has written them. A container replaces a placeholder such as
     * {@code $[secret:name]} at each delivery, also of the effective configuration, so the password need not get into its files.
     */
    Map<String, Object> withPlaceholders(String pid, Map<String, Object> delivered) {
        if (Collections.disjoint(delivered.keySet(), PASSWORDS)) {
            return delivered;
        }
        Map<String, Object> values = new TreeMap<>(delivered);
        try {
            Map<String, Object> written = Objects.requireNonNullElse(stored(pid), Map.of());
            PASSWORDS.forEach(key -> values.computeIfPresent(key, written::getOrDefault));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return values;
    }

    private @Nullable Map<String, Object> stored(String pid) throws IOException {
        Configuration[] found;
        try {
            found = admin.listConfigurations("(" + Constants.SERVICE_PID + "=" + pid + ")");
        } catch (InvalidSyntaxException e) {
            throw new IllegalArgumentException(pid, e);
        }
        Dictionary<String, Object> properties = found == null ? null : found[0].getProperties();
        return properties == null ? null : ContainerKeys.without(properties);
    }

    @Override
    public boolean isWritten(String pid) throws IOException {
        return stored(pid) != null;
    }

    @Override
    public void write(String pid, Map<String, Object> values) throws IOException {
        configuration(pid).update(FrameworkUtil.asDictionary(values));
    }

    @Override
    public void delete(String pid) throws IOException {
        configuration(pid).delete();
    }

    private Configuration configuration(String pid) throws IOException {
        return admin.getConfiguration(pid + SettingsCheck.EFFECTIVE, ANY_LOCATION);
    }
}
