package dev.quoin.operations.work;

import dev.quoin.operations.bundles.Components;
import dev.quoin.operations.bundles.InstalledBundles;
import dev.quoin.operations.bundles.MissingBundles;
import dev.quoin.operations.bundles.UnsatisfiedReferences;
import org.osgi.framework.Bundle;

/**
 * Stops and starts the member by disabling and enabling the component that binds its dependencies. The member thus
 * transfers leadership while those dependencies still work, and its health endpoints stay up.
 */
public final class MemberHold {
    private static final String COMPONENT = UnsatisfiedReferences.SERVER + ".DependenciesComponent";

    private final InstalledBundles bundles;
    private final Components components;
    private final MissingBundles missing;

    public MemberHold(InstalledBundles bundles, Components components, MissingBundles missing) {
        this.missing = missing;
        this.bundles = bundles;
        this.components = components;
    }

    /** Stops the member, and waits until it has stopped. */
    void end() {
        // A change of providers restarts the same component, and would enable it again.
        bundles.providers().awaitSettled();
        for (Bundle bundle : bundles.list(false)) {
            if (isServer(bundle)) {
                components.disable(bundle, COMPONENT);
            }
        }
    }

    /** Lets the member start once its dependencies are present, unless a bundle is still withheld. */
    synchronized void begin() {
        if (missing.withholds()) {
            return;
        }
        bundles.providers().awaitSettled();
        for (Bundle bundle : bundles.list(false)) {
            if (isServer(bundle)) {
                components.enable(bundle, COMPONENT);
            }
        }
    }

    /** Stops the member again if a bundle is withheld, because restarting {@code server} enables all its components. */
    synchronized void renew() {
        if (missing.withholds()) {
            end();
        }
    }

    private static boolean isServer(Bundle bundle) {
        return InstalledBundles.name(bundle).equals(UnsatisfiedReferences.SERVER) && bundle.getState() == Bundle.ACTIVE;
    }
}
