package dev.quoin.settings;

import dev.quoin.api.settings.SettingsCheck;
import java.io.IOException;
import java.util.Dictionary;
import java.util.Map;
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

    private final ConfigurationAdmin admin;

    ConfigAdminStore(ConfigurationAdmin admin) {
        this.admin = admin;
    }

    @Override
    public @Nullable Map<String, Object> read(String pid) throws IOException {
        Configuration[] found;
        try {
            found = admin.listConfigurations("(" + Constants.SERVICE_PID + "=" + pid + SettingsCheck.EFFECTIVE + ")");
        } catch (InvalidSyntaxException e) {
            throw new IllegalArgumentException(pid, e);
        }
        Dictionary<String, Object> properties = found == null ? null : found[0].getProperties();
        return properties == null ? null : ContainerKeys.without(properties);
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
