package dev.quoin.karaf;

import java.util.Arrays;
import java.util.List;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.startlevel.BundleStartLevel;

/** Quoin's bundles in the framework, of all releases. */
final class InstalledBundles {
    /** A start level that no framework reaches. Each of Karaf's deployments sets the levels that the features name. */
    private static final int HELD = Integer.MAX_VALUE;

    private final BundleContext context;

    InstalledBundles(BundleContext context) {
        this.context = context;
    }

    /** Whether another release has this bundle installed too, so that one of the two is about to be removed. */
    boolean areOfSeveralReleases() {
        return all().stream().filter(this::upgrades).count() > 1;
    }

    /** Keeps the current deployment from starting further bundles, because the next one decides which of them stay. */
    void hold() {
        for (Bundle bundle : all()) {
            BundleStartLevel level = bundle.adapt(BundleStartLevel.class);
            if (!upgrades(bundle) && !level.isPersistentlyStarted()) {
                level.setStartLevel(HELD);
            }
        }
    }

    /** Leaves the held bundles to a deployment that begins. The framework would start each as soon as its level is set back. */
    void release() throws BundleException {
        for (Bundle bundle : all()) {
            if (bundle.adapt(BundleStartLevel.class).getStartLevel() == HELD) {
                bundle.stop();
            }
        }
    }

    private boolean upgrades(Bundle bundle) {
        return context.getBundle().getSymbolicName().equals(bundle.getSymbolicName());
    }

    private List<Bundle> all() {
        return Arrays.stream(context.getBundles())
                .filter(bundle -> bundle.getLocation().startsWith("mvn:dev.quoin/"))
                .toList();
    }
}
