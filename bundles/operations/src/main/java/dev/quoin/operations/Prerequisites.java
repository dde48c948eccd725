package dev.quoin.operations;

import dev.quoin.api.operations.Absence;
import dev.quoin.api.server.Member;
import dev.quoin.api.trial.Secrets;
import dev.quoin.operations.bundles.Components;
import dev.quoin.operations.bundles.InstalledBundles;
import dev.quoin.operations.work.Ports;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.osgi.framework.Bundle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a client needs besides the running bundles that {@link Absence} follows: configurations, open ports and an API. */
final class Prerequisites {
    private static final Logger LOG = LoggerFactory.getLogger(Prerequisites.class);
    private static final String ENDPOINT = InstalledBundles.PREFIX + "endpoint";

    private final InstalledBundles bundles;
    private final Components components;
    private final Ports ports;
    private final BooleanSupplier hasSettings;
    private final Supplier<String> failure;
    private volatile boolean configured;
    private String logged = "";

    /** @param failure supplies the last fatal error, or the empty string */
    Prerequisites(
            InstalledBundles bundles,
            Components components,
            Ports ports,
            BooleanSupplier hasSettings,
            Supplier<String> failure) {
        this.bundles = bundles;
        this.components = components;
        this.ports = ports;
        this.hasSettings = hasSettings;
        this.failure = failure;
    }

    /** Sets whether the member's configuration is in force. */
    void configured(boolean now) {
        configured = now;
    }

    /** What the user has yet to install or configure; empty if nothing. */
    String lacking() {
        if (!configured) {
            return hasSettings.getAsBoolean()
                    ? missing(OperationsConfig.PID)
                    : "dev.quoin.settings is not running, so no configuration takes effect (install and start that bundle)";
        }
        List<Bundle> all = bundles.list(true);
        Optional<Bundle> endpoint = all.stream()
                .filter(bundle -> InstalledBundles.name(bundle).equals(ENDPOINT))
                .findFirst();
        if (endpoint.isEmpty()) {
            return "no port is open, because the bundle " + ENDPOINT + " is not installed";
        }
        if (!components.missingConfigurations(endpoint.get()).isEmpty()
                && endpoint.get().getState() == Bundle.ACTIVE) {
            return "no port is open, because " + missing(ENDPOINT);
        }
        return bundles.has("v3") || bundles.has("v2") || all.stream().anyMatch(Prerequisites::mayBeAnApi)
                ? ""
                : "no API is installed (install the feature api-v3; in Karaf: feature:install quoin-api-v3)";
    }

    /** A plugin that uses the member may serve a protocol of its own. */
    private static boolean mayBeAnApi(Bundle bundle) {
        return !InstalledBundles.isOurs(bundle)
                && InstalledBundles.manifest(bundle).imports().contains(Member.class.getPackageName());
    }

    private static String missing(String pid) {
        return "the configuration " + pid + " is missing (in Karaf, create etc/" + pid + ".cfg)";
    }

    /** Why the ports of a member that is otherwise ready are closed; empty if they are open. */
    String closedPorts() {
        if (ports.open()) {
            return "";
        }
        String reason = failure.get();
        return reason.isEmpty() ? "the ports are being opened" : "no port is open: " + Secrets.mask(reason);
    }

    /** Logs what is lacking, if that has changed. */
    synchronized void look() {
        String now = lacking();
        if (!now.isEmpty() && !now.equals(logged)) {
            LOG.warn("the member is not serving: {}", now);
        }
        logged = now;
    }
}
