package dev.quoin.deploy.local;

import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.rollout.BundleAccess;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.SynchronousBundleListener;

/**
 * Changes a bundle's configurations at the moment when the framework has replaced its jar, and has not started it yet. A second
 * replacement is the rollback of that update. So each version only ever runs with its own configuration.
 */
final class ConfigurationSwap implements SynchronousBundleListener {
    private final Configurations configurations;
    private final String bundle;
    private final BundleAccess.Swap swap;
    private volatile boolean replaced;
    private volatile @Nullable DeployException failure;

    ConfigurationSwap(Configurations configurations, String bundle, BundleAccess.Swap swap) {
        this.configurations = configurations;
        this.bundle = bundle;
        this.swap = swap;
    }

    @Override
    public void bundleChanged(BundleEvent event) {
        if (event.getType() == BundleEvent.UPDATED
                && bundle.equals(event.getBundle().getSymbolicName())) {
            Content content = replaced ? swap.from() : swap.to();
            replaced = true;
            try {
                configurations.write(content, swap.pids());
            } catch (DeployException e) {
                failure = e;
            }
        }
    }

    void requireSuccess() throws DeployException {
        DeployException known = failure;
        if (known != null) {
            throw known;
        }
    }
}
