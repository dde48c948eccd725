package dev.quoin.operations.work;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.providers.Provider;
import dev.quoin.api.settings.SettingsCheck;
import dev.quoin.operations.bundles.Components;
import dev.quoin.operations.bundles.CoreProviders;
import dev.quoin.operations.bundles.InstalledBundles;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Dictionary;
import java.util.List;
import java.util.Optional;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.service.component.ComponentConstants;

/** Explains why a bundle that has started may still do nothing. */
final class InstallWarnings {
    /** The {@code jar} tool drops such a line without a warning. */
    static final String LAST_LINE = "The last line of a manifest is lost unless it ends with a newline.";

    private static final int FILES_MAX = 1_000;
    private static final int HEAD_BYTES = 8 << 10;
    private static final List<String> PURPOSES = List.of(
            Constants.BUNDLE_ACTIVATOR,
            Constants.EXPORT_PACKAGE,
            Constants.PROVIDE_CAPABILITY,
            Constants.REQUIRE_CAPABILITY);

    private InstallWarnings() {}

    static List<String> of(Bundle bundle, Components components, CoreProviders providers) {
        List<String> warnings = new ArrayList<>();
        String name = InstalledBundles.name(bundle);
        for (String pid : components.missingConfigurations(bundle)) {
            String file = pid.replace(SettingsCheck.EFFECTIVE, "") + ".cfg";
            warnings.add("a component of " + name + " is not running: it waits for the configuration " + pid
                    + ". Write " + file + " in the member's etc directory (QUOIN_CONFIG_DIR); no restart is needed.");
        }
        for (String service : components.waitsFor(bundle)) {
            warnings.add("a component of " + name + " is not running: it waits for the service " + service + ".");
        }
        List<Provider> before = providers.thirdParties();
        for (Provider provider : providers.list()) {
            if (provider.bundle().equals(name) && !provider.isOwn() && !before.contains(provider)) {
                warnings.add(
                        "the " + provider.service().label() + " of " + name + " is not in use: its service.ranking is "
                                + provider.ranking() + ", and must be an Integer above 0.");
            }
        }
        Dictionary<String, String> headers = bundle.getHeaders("");
        if (headers.get(ComponentConstants.SERVICE_COMPONENT) == null) {
            List<URL> files = Optional.ofNullable(bundle.findEntries("/", "*.xml", true))
                    .<List<URL>>map(Collections::list)
                    .orElse(List.of());
            Optional<URL> description = files.stream()
                    .limit(FILES_MAX)
                    .filter(InstallWarnings::describesComponent)
                    .findFirst();
            if (description.isPresent()) {
                warnings.add("the component in " + description.get().getPath() + " of " + name
                        + " is not running: the manifest has no Service-Component header. " + LAST_LINE);
            } else if (files.isEmpty() && PURPOSES.stream().allMatch(header -> headers.get(header) == null)) {
                warnings.add(
                        name + " has no Service-Component, Bundle-Activator or Export-Package header. " + LAST_LINE);
            }
        }
        return warnings;
    }

    private static boolean describesComponent(URL file) {
        try (InputStream in = file.openStream()) {
            return new String(in.readNBytes(HEAD_BYTES), UTF_8).contains("www.osgi.org/xmlns/scr/");
        } catch (IOException unreadable) {
            return false;
        }
    }
}
