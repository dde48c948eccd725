package dev.quoin.operations.work;

import dev.quoin.api.operations.OperationException;
import dev.quoin.api.server.Ready;
import dev.quoin.common.resolve.BundleCheck;
import dev.quoin.operations.bundles.Components;
import dev.quoin.operations.bundles.InstalledBundles;
import dev.quoin.os.ShellWords;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.wiring.FrameworkWiring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Installs, resolves and starts new bundles, and then persists them. After any failure none of them stays.
 *
 * <p>It refuses a fragment, and a bundle that is already installed, cannot be resolved, fails to start, fails on its
 * first requests, has a component that fails, or requires a service that no bundle provides. If a component only waits
 * for a configuration, or for a service that may still come, the install succeeds with a warning.
 */
public final class BundleInstall {
    private static final Logger LOG = LoggerFactory.getLogger(BundleInstall.class);
    private static final int FILES_MAX = 256;

    private final BundleContext context;
    private final InstalledBundles bundles;
    private final Components components;
    private final AddedBundles added;
    private final Overrides overrides;
    private final UpdateCheck check;
    private final ProviderChange providerChange;

    public BundleInstall(
            BundleContext context,
            InstalledBundles bundles,
            Components components,
            AddedBundles added,
            Overrides overrides,
            UpdateCheck check,
            ProviderChange providerChange) {
        this.providerChange = providerChange;
        this.check = check;
        this.context = context;
        this.bundles = bundles;
        this.components = components;
        this.added = added;
        this.overrides = overrides;
    }

    /** Returns the result message for the user. */
    public String install(RunningOperation operation, List<Path> files) throws OperationException {
        List<CandidateJar> jars = read(files);
        List<Bundle> installed = new ArrayList<>();
        try {
            for (CandidateJar jar : jars) {
                installed.add(install(jar));
            }
            resolve(installed);
            operation.now("starting");
            if (jars.stream().anyMatch(CandidateJar::mayProvide)) {
                providerChange.run(
                        operation,
                        installed,
                        false,
                        () -> start(installed),
                        () -> finish(operation, jars, installed),
                        () -> installed.forEach(this::rollBack));
            } else {
                start(installed);
                check.verifyStarted(installed);
                finish(operation, jars, installed);
            }
        } catch (OperationException e) {
            installed.forEach(this::rollBack);
            throw new OperationException(e.reason() + "; nothing was installed", e.advice(), e);
        } catch (RuntimeException e) {
            installed.forEach(this::rollBack);
            throw e;
        }
        StringBuilder warnings = new StringBuilder();
        for (Bundle bundle : installed) {
            for (String warning : InstallWarnings.of(bundle, components, bundles.providers())) {
                LOG.warn(warning);
                warnings.append("\nwarning: ").append(warning);
            }
        }
        return jars.stream()
                .map(jar -> jar.name() + " " + jar.version())
                .collect(Collectors.joining(", ", "installed ", warnings));
    }

    private void start(List<Bundle> installed) throws OperationException {
        for (Bundle bundle : installed) {
            start(bundle);
        }
    }

    private void finish(RunningOperation operation, List<CandidateJar> jars, List<Bundle> installed)
            throws OperationException {
        for (Bundle bundle : installed) {
            requireWorking(bundle);
            overrides.remove(bundle);
        }
        check.tryInstalled(installed, operation.policy());
        added.keep(jars);
    }

    private List<CandidateJar> read(List<Path> files) throws OperationException {
        if (files.isEmpty() || files.size() > FILES_MAX) {
            throw new OperationException(
                    "one command installs 1 to " + FILES_MAX + " jars, but " + files.size() + " were given", "");
        }
        List<CandidateJar> jars = new ArrayList<>();
        Set<String> names = new HashSet<>();
        for (Path file : files) {
            CandidateJar jar = CandidateJar.read(file);
            // The name becomes a file name.
            if (!jar.name().matches("[\\w-][\\w.-]{0,199}")) {
                throw new OperationException(file + " has an invalid Bundle-SymbolicName", "Fix its manifest.");
            }
            if (!names.add(jar.name())) {
                throw new OperationException("two of the jars are the bundle " + jar.name(), "Pass one of them.");
            }
            for (Bundle present : bundles.list(true)) {
                if (InstalledBundles.name(present).equals(jar.name())) {
                    throw new OperationException(
                            jar.name() + " " + present.getVersion() + " is already installed",
                            "To replace it: quoin bundle update " + InstalledBundles.shortName(present) + " "
                                    + ShellWords.quote(file.toString()));
                }
            }
            jars.add(jar);
        }
        return jars;
    }

    private Bundle install(CandidateJar jar) throws OperationException {
        String location = added.place(jar).toUri().toString();
        if (context.getBundle(location) != null) {
            throw new OperationException("another bundle was installed from " + location, "Uninstall it first.");
        }
        try (InputStream in = Files.newInputStream(jar.file())) {
            return context.installBundle(location, in);
        } catch (BundleException | IOException e) {
            throw new OperationException(
                    "the framework rejects " + jar.file() + ": " + e.getMessage(),
                    "Check that it is a valid OSGi bundle.",
                    e);
        }
    }

    /** Names every missing requirement. Conflicts between providers are left to {@link #start} to report. */
    private void resolve(List<Bundle> installed) throws OperationException {
        for (Bundle bundle : installed) {
            if (InstalledBundles.isFragment(bundle)) {
                throw new OperationException(
                        InstalledBundles.name(bundle) + " is a fragment, which cannot be added to a running member",
                        "Add it with quoin-distribution.");
            }
        }
        BundleCheck resolved = BundleCheck.resolve(installed, wiring());
        if (resolved.foundMissing()) {
            throw new OperationException(
                    resolved.describe("; "), "Pass the bundles that provide what is missing in the same command.");
        }
    }

    private void start(Bundle bundle) throws OperationException {
        try {
            bundle.start(Bundle.START_ACTIVATION_POLICY | (added.isUsed() ? Bundle.START_TRANSIENT : 0));
        } catch (BundleException e) {
            throw new OperationException(
                    InstalledBundles.name(bundle) + " failed to start: " + StartStop.cause(e),
                    "See the member's log for details.",
                    e);
        }
    }

    /** Refuses a bundle that waits for a service that no installed bundle declares. A declared one may appear later. */
    private void requireWorking(Bundle bundle) throws OperationException {
        if (absent(components.waitsFor(bundle)).isEmpty()) {
            return;
        }
        List<String> absent = absent(components.stillWaitsFor(bundle));
        if (!absent.isEmpty()) {
            throw new OperationException(
                    InstalledBundles.name(bundle) + " requires " + String.join(", ", absent)
                            + ", which no bundle provides",
                    "Pass a provider in the same command.");
        }
    }

    private List<String> absent(Set<String> services) {
        List<Bundle> all = bundles.list(true);
        return services.stream()
                .filter(type -> !type.equals(Ready.class.getName()))
                .filter(type -> Components.offering(type, all).isEmpty())
                .toList();
    }

    private void rollBack(Bundle bundle) {
        // A plugin that was interrupted may have left the flag set, with which no file can be synced.
        Thread.interrupted();
        if (bundle.getState() == Bundle.UNINSTALLED) {
            return;
        }
        try {
            if (added.contains(bundle)) {
                added.discard(bundle);
            }
            bundle.uninstall();
        } catch (BundleException | OperationException e) {
            LOG.error("failed to roll back the install of " + InstalledBundles.name(bundle), e);
        }
    }

    private FrameworkWiring wiring() {
        return context.getBundle(Constants.SYSTEM_BUNDLE_ID).adapt(FrameworkWiring.class);
    }
}
