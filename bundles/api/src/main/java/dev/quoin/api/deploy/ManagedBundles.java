package dev.quoin.api.deploy;

import dev.quoin.api.operations.Operations;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Tells from which jars the bundles of this framework run. The service is registered only once {@link Operations#latest}
 * knows of an update that restarted its provider. It is thread-safe, and may block on the file system.
 */
@ProviderType
public interface ManagedBundles {
    /**
     * The jars of one installed bundle.
     *
     * @param current the jar that the bundle runs from, as of the last operation that ended
     * @param original the distribution's jar, or null if the bundle was installed by command
     */
    record Jars(Path current, @Nullable Path original) {}

    /** Returns whether a host such as Karaf installs the bundles, and not Quoin's launcher. */
    boolean hosted();

    /** Returns the jars of each bundle by its symbolic name. The map is empty in a host. */
    Map<String, Jars> jars();

    /** Returns the service that changes these bundles. */
    Operations operations();

    /** Returns a view whose operations have this time limit for a plugin's code, and leave the trial to the caller. */
    default ManagedBundles withStepTimeout(Duration stepTimeout) {
        return this;
    }
}
