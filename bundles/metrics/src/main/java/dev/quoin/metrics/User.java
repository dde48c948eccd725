package dev.quoin.metrics;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;

/**
 * A bundle that has asked for a meter.
 *
 * @param bundle null for the meters that this bundle keeps itself
 */
record User(@Nullable Bundle bundle) {

    static final User SELF = new User(null);

    boolean isUninstalled() {
        return bundle != null && bundle.getState() == Bundle.UNINSTALLED;
    }
}
