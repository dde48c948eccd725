package dev.quoin.operations.work;

import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.operations.OperationException;
import dev.quoin.operations.bundles.BundleDependencies;
import dev.quoin.operations.bundles.CoreProviders;
import dev.quoin.operations.bundles.InstalledBundles;
import dev.quoin.operations.bundles.MissingBundles;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.framework.wiring.BundleWiring;

/**
 * Uninstalls a bundle, unless another bundle depends on it, or the member cannot do without it.
 *
 * <p>It refuses the engine in use, any engine while the member is not serving, and {@code auth}, {@code endpoint},
 * {@code operations}, {@code peer} and {@code settings}.
 */
public final class BundleUninstall {
    /**
     * The member may need these although it is not bound to them now, or cannot be reached or managed without them.
     */
    private static final Set<String> ESSENTIAL = Set.of("auth", "endpoint", "operations", "peer", "settings");

    private final BundleDependencies needs;
    private final AddedBundles added;
    private final Overrides overrides;
    private final MissingBundles missing;
    private final Readiness readiness;
    private final Supplier<String> engine;
    private final ProviderChange providerChange;

    /** {@code engine} names the active storage engine, or is empty while no store is open. */
    public BundleUninstall(
            BundleDependencies needs,
            AddedBundles added,
            Overrides overrides,
            MissingBundles missing,
            Readiness readiness,
            Supplier<String> engine,
            ProviderChange providerChange) {
        this.providerChange = providerChange;
        this.needs = needs;
        this.added = added;
        this.overrides = overrides;
        this.missing = missing;
        this.readiness = readiness;
        this.engine = engine;
    }

    /** Returns the result message for the user. */
    public String uninstall(RunningOperation operation, Bundle target) throws OperationException {
        CoreProviders providers = new CoreProviders(providerChange.context().framework());
        boolean provider = providers.isThirdParty(target) && !providers.isOnlyProvider(target);
        refuseIfMemberNeeds(target, provider);
        refuseIfImported(target);
        if (provider) {
            removeProvider(operation, target);
        } else {
            remove(target);
        }
        missing.look();
        return "uninstalled";
    }

    /** The bundle goes only when the member has found its data without it. */
    private void removeProvider(RunningOperation operation, Bundle target) throws OperationException {
        boolean ran = target.getState() == Bundle.ACTIVE;
        try {
            providerChange.run(
                    operation, List.of(target), true, () -> StartStop.haltAnyway(target), () -> remove(target), () -> {
                        if (ran) {
                            StartStop.start(target, "");
                        }
                    });
        } catch (OperationException e) {
            throw new OperationException(
                    InstalledBundles.name(target) + " stays installed: " + e.reason(), e.advice(), e);
        }
    }

    private void remove(Bundle target) throws OperationException {
        added.uninstall(target, overrides.place(target));
        try {
            target.uninstall();
        } catch (BundleException e) {
            throw new OperationException(
                    "the framework cannot uninstall " + InstalledBundles.name(target) + ": " + e.getMessage(),
                    "Restart the member to remove it.",
                    e);
        }
    }

    /** @param replaceable whether it provides core services that others provide too */
    private void refuseIfMemberNeeds(Bundle target, boolean replaceable) throws OperationException {
        String name = InstalledBundles.name(target);
        String active = engine.get();
        if (BundleDependencies.offersEngine(target, active)) {
            throw new OperationException(
                    name + " is the storage engine in use (" + active + ")",
                    "Switch to another engine first: quoin backend switch NAME");
        }
        if (replaceable) {
            return;
        }
        boolean essential = InstalledBundles.isOurs(target) && ESSENTIAL.contains(InstalledBundles.shortName(target));
        if (essential || needs.isRequiredByMember(target, active)) {
            throw new OperationException(
                    "the member needs " + name,
                    "To replace it, use quoin bundle update. To leave out a feature, edit etc/features.cfg.");
        }
        // Only a serving member shows what it is bound to: a stopped engine may still hold the store.
        boolean serving = readiness.isReady() && !active.isEmpty();
        boolean mayBeEngine =
                InstalledBundles.manifest(target).imports().contains(BackendFactory.class.getPackageName());
        if (!serving && (mayBeEngine || InstalledBundles.isOurs(target))) {
            throw new OperationException(
                    "the member is not serving, and may need " + name + " to start",
                    "quoin status shows the cause. Try again when the member is serving.");
        }
    }

    private static void refuseIfImported(Bundle target) throws OperationException {
        BundleWiring wiring = target.adapt(BundleWiring.class);
        if (wiring == null) {
            return;
        }
        List<String> users = wiring.getProvidedWires(null).stream()
                .map(wire -> wire.getRequirer().getBundle())
                .filter(user -> !user.equals(target) && user.getState() != Bundle.UNINSTALLED)
                .map(InstalledBundles::name)
                .distinct()
                .sorted()
                .toList();
        if (!users.isEmpty()) {
            throw new OperationException(
                    InstalledBundles.name(target) + " is required by " + String.join(", ", users),
                    "Uninstall those bundles first.");
        }
    }
}
