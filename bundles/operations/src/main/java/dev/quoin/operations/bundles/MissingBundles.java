package dev.quoin.operations.bundles;

import dev.quoin.api.operations.Absence;
import dev.quoin.api.trial.Secrets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The required bundles that are not running, recomputed on bundle events. Errors for refused requests quote it. */
public final class MissingBundles implements Absence {
    private static final Logger LOG = LoggerFactory.getLogger(MissingBundles.class);

    private final FailedComponents components;
    private final Supplier<List<String>> finder;
    private final BooleanSupplier frameworkStops;
    private final Supplier<String> failure;
    private final BundleNames withheld;
    private final BundleNames stopped;
    private volatile List<String> missing = List.of();
    private volatile boolean replacing;
    private volatile boolean failureIsPrivate;
    private volatile Supplier<String> stuck = () -> "";

    /**
     * @param finder lists what is missing, and may block
     * @param frameworkStops tells whether the framework has begun to stop
     * @param failure supplies the reason why the member failed, or the empty string
     * @param framework its UUID
     */
    public MissingBundles(
            Supplier<List<String>> finder,
            BooleanSupplier frameworkStops,
            Supplier<String> failure,
            FailedComponents components,
            String framework) {
        this.withheld = BundleNames.withheld(framework);
        this.stopped = BundleNames.stopped(framework);
        this.components = components;
        this.finder = finder;
        this.frameworkStops = frameworkStops;
        this.failure = failure;
    }

    @Override
    public List<String> missing() {
        return missing;
    }

    @Override
    public String reason() {
        return reason(!failureIsPrivate);
    }

    /** As {@link #reason()}, for the member's operator: it always has the cause of a failure. */
    public String fullReason() {
        return reason(true);
    }

    /** Sets whether the member's failure may quote a third party's code, whose text is not shown without a login. */
    public void failureIsPrivate(boolean now) {
        failureIsPrivate = now;
    }

    private String reason(boolean withCause) {
        List<String> now = missing;
        if (replacing) {
            return "a bundle is being replaced, try again";
        }
        if (now.isEmpty()) {
            String gaveUp = failure.get();
            String cause = withCause ? Secrets.mask(gaveUp) : "its log and 'quoin status' show why";
            return gaveUp.isEmpty() ? "" : "the member failed: " + cause;
        }
        if (now.get(0).startsWith(UnsatisfiedReferences.ENGINE)) {
            String engine = now.get(0).substring(UnsatisfiedReferences.ENGINE.length());
            return now.get(0)
                    + " is not installed (install its bundle or its feature; in Karaf: feature:install quoin-storage-"
                    + engine + ")";
        }
        return String.join(", ", now) + (now.size() == 1 ? " is" : " are") + " not running (" + cure(now.get(0)) + ")";
    }

    /** Advice for a missing bundle, or for an interface that no bundle declares. */
    private static String cure(String name) {
        if (name.matches(".*\\.\\p{Lu}[^.]*")) {
            return "no installed feature provides it";
        }
        return "quoin bundle start "
                + (name.startsWith(InstalledBundles.PREFIX) ? name.substring(InstalledBundles.PREFIX.length()) : name);
    }

    @Override
    public List<String> failedComponents() {
        String hanging = stuck.get();
        return hanging.isEmpty() ? components.cached() : List.of(hanging);
    }

    /** Sets what tells of a plugin's thread that cannot be ended, which counts as a failed component. */
    public void reportStuck(Supplier<String> reason) {
        stuck = reason;
    }

    @Override
    public boolean replacing() {
        return replacing;
    }

    /** Sets whether an update is in progress, during which missing bundles are expected back. */
    public void replacing(boolean now) {
        replacing = now;
    }

    @Override
    public List<String> stopped() {
        return stopped.names();
    }

    /** Sets whether a bundle counts as stopped by command, so that no request waits for its filters. */
    public void stopped(String name, boolean byCommand) {
        if (byCommand) {
            stopped.add(name);
        } else {
            stopped.remove(name);
        }
    }

    /** Reports a bundle as missing until {@link #giveBack}, because the member was stopped to wait for it. */
    public void withhold(String name) {
        withheld.add(name);
        look();
    }

    /** Undoes {@link #withhold}, with effect from the next {@link #look}. Returns whether the bundle was withheld. */
    public boolean giveBack(String name) {
        return withheld.remove(name);
    }

    /** Whether the member is stopped until a withheld bundle starts again. */
    public boolean withholds() {
        return !withheld.names().isEmpty();
    }

    /** Recomputes what is missing, and logs any change. */
    public synchronized void look() {
        components.look();
        Set<String> found = new LinkedHashSet<>(withheld.names());
        found.addAll(finder.get());
        if (frameworkStops.getAsBoolean()) {
            // The search may have seen bundles that the framework had just stopped.
            return;
        }
        List<String> now = new ArrayList<>(found);
        List<String> before = missing;
        missing = List.copyOf(now);
        if (replacing || now.equals(before)) {
            return;
        }
        if (now.isEmpty()) {
            LOG.info("all required bundles are running again");
        } else {
            LOG.atWarn().addKeyValue("missing", now).log("the member is not serving: " + reason());
        }
    }
}
