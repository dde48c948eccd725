package dev.quoin.operations.work;

import dev.quoin.operations.bundles.Components;
import dev.quoin.operations.bundles.InstalledBundles;
import dev.quoin.operations.bundles.MissingBundles;
import dev.quoin.operations.bundles.UnsatisfiedReferences;
import org.osgi.framework.Bundle;

/**
 * Stops and starts the member by the component that binds its dependencies. So it transfers leadership while they all still work,
 * and its health pages stay up.
 */
public final class MemberHold {
    private static final String COMPONENT = UnsatisfiedReferences.SERVER + ".AssembledParts";

    private final InstalledBundles bundles;
    private final Components components;
    private final MissingBundles missing;

    public MemberHold(InstalledBundles bundles, Components components, MissingBundles missing) {
        this.missing = missing;
        this.bundles = bundles;
        this.components = components;
    }

    /** Returns when the member has ended. */
    void end() {
        for (Bundle bundle : bundles.list(false)) {
            if (isServer(bundle)) {
                components.disable(bundle, COMPONENT);
            }
        }
    }

    /** Lets the member start once its dependencies are there, unless it still waits for a stopped bundle. */
    synchronized void begin() {
        if (missing.withholds()) {
            return;
        }
        for (Bundle bundle : bundles.list(false)) {
            if (isServer(bundle)) {
                components.enable(bundle, COMPONENT);
            }
        }
    }

    /** Stops a member that has to wait for a stopped bundle: a restart of {@code server} enables all its components. */
    synchronized void renew() {
        if (missing.withholds()) {
            end();
        }
    }

    private static boolean isServer(Bundle bundle) {
        return InstalledBundles.name(bundle).equals(UnsatisfiedReferences.SERVER) && bundle.getState() == Bundle.ACTIVE;
    }
}
