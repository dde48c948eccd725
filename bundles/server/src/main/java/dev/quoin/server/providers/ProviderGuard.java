package dev.quoin.server.providers;

import dev.quoin.api.providers.CoreService;
import dev.quoin.api.storage.RefusedException;
import dev.quoin.api.wal.WriteAheadLogs;
import dev.quoin.os.FailureText;
import dev.quoin.server.config.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a member from opening its data without the providers that wrote it. It outlives the member's runs. Any thread. */
public final class ProviderGuard {
    private static final Logger LOG = LoggerFactory.getLogger(ProviderGuard.class);

    /** The name of the bundle, and the PID of the configuration that asks for it. */
    private static final String ENCRYPTION = "dev.quoin.encryption";

    /** What the guard needs to know of the OSGi framework. By default there are only Quoin's own providers. */
    interface Framework {
        default boolean isSettled() {
            return true;
        }

        /** Returns the third parties' providers that come before Quoin's own. */
        default List<ThirdParty> thirdParties() {
            return List.of();
        }

        /** Returns the bundles that an operation is installing, replacing or removing. */
        default Set<String> changing() {
            return Set.of();
        }

        /** Returns the third parties' bundles that declare a core service, and have not started. */
        default List<String> unstarted() {
            return List.of();
        }

        /** Returns the providers of the started bundles that have not registered their services. */
        default List<DeclaredProviders.Pending> pending() {
            return List.of();
        }

        /** Returns whether a bundle's providers are off, while its inspector guards the files that they have written. */
        default boolean isOff(String bundle) {
            return false;
        }

        /** Returns whether a configuration exists, whether or not a bundle reads it. */
        default boolean isConfigured(String pid) throws IOException {
            return false;
        }

        /** Throws if a provider refuses the directory. */
        default void inspect(DataDirectory directory) throws IOException {}

        default boolean isInstalled(String bundle) {
            return true;
        }

        /** Returns whether a provider's bundle runs in another version, which does not declare that service. */
        default boolean isDropped(ThirdParty provider) {
            return false;
        }
    }

    private final Framework framework;

    /** The bundles that were uninstalled while the data directory was unknown. */
    private final Set<String> uninstalled = ConcurrentHashMap.newKeySet();

    private volatile @Nullable ProviderFiles files;
    private volatile @Nullable DataDirectory latestDirectory;
    private volatile @Nullable ProviderRun run;

    /** For a member outside a framework. */
    public ProviderGuard() {
        this(new Framework() {});
    }

    ProviderGuard(Framework framework) {
        this.framework = framework;
    }

    /** Returns whether all components are bound to the best providers. */
    public boolean isSettled() {
        return framework.isSettled();
    }

    /** Returns which bundle the member must wait for before it opens a directory, and the way out; or the empty string. */
    public String awaited(DataDirectory directory) throws IOException {
        ProviderFiles present = new ProviderFiles(directory.snap());
        files = present;
        latestDirectory = directory;
        forgetUninstalled();
        // A container starts its bundles one by one, and a later provider would not find what the first has written.
        List<String> unstarted = Files.exists(present.record()) ? List.of() : framework.unstarted();
        return unstarted.isEmpty()
                ? awaited(present, EnumSet.allOf(CoreService.class))
                : "waiting for the bundle " + unstarted.get(0)
                        + ", which provides a core service; start it, or uninstall it";
    }

    /** The same for the providers of some services, once their bundles have started. */
    String awaited(ProviderFiles present, Set<CoreService> wanted) throws IOException {
        // A member that has served goes on without a provider that it has never had, unless that was turned on.
        boolean isNew = !Files.exists(present.record());
        for (DeclaredProviders.Pending one : framework.pending()) {
            if (wanted.contains(one.service()) && (isNew || one.optional())) {
                return "waiting for the bundle " + one.bundle() + " ("
                        + one.service().label() + "), whose component " + one.component() + " " + one.lacks()
                        + "; correct that, or uninstall the bundle";
            }
        }
        // An operation that takes the bundle away fails in begin, and is rolled back at once.
        if (lacksEncryption() && !framework.changing().contains(ENCRYPTION)) {
            return "waiting for the bundle " + ENCRYPTION + ", because the member has encryption keys; install the"
                    + " feature quoin-encryption and start its bundle, or delete the configuration " + ENCRYPTION;
        }
        Set<String> required = present.required();
        required.removeAll(framework.changing());
        required.removeIf(framework::isOff);
        if (required.isEmpty()) {
            return "";
        }
        ProviderRecord record = present.read().orElse(ProviderRecord.NONE);
        List<ThirdParty> now = framework.thirdParties();
        // A process may end between the change of a jar and that of the record. So the record may be of either version.
        if (record.onTrial() != null && now.equals(record.providers())) {
            return "";
        }
        for (String bundle : required) {
            List<ThirdParty> recorded = record.lastOf(bundle);
            List<String> services = services(
                    bundle,
                    recorded.stream()
                            .filter(one -> wanted.contains(one.service()) && !framework.isDropped(one))
                            .toList());
            List<String> offered = services(bundle, now);
            if ((recorded.isEmpty() && offered.isEmpty()) || !offered.containsAll(services)) {
                return "waiting for the bundle " + bundle
                        + (services.isEmpty() ? "" : " (" + String.join(", ", services) + ")")
                        + ", with which the data was written; install and start it, or, to try without it, delete "
                        + present.requirement(bundle).toAbsolutePath();
            }
        }
        return "";
    }

    /** A bundle that is not installed, or does not start, has no component that could be waited for. */
    private boolean lacksEncryption() throws IOException {
        return framework.isConfigured(ENCRYPTION)
                && framework.thirdParties().stream().map(ThirdParty::bundle).noneMatch(ENCRYPTION::equals);
    }

    private static List<String> services(String bundle, List<ThirdParty> providers) {
        return providers.stream()
                .filter(provider -> provider.bundle().equals(bundle))
                .map(provider -> provider.service().label())
                .toList();
    }

    /** Begins a run with the present providers. */
    public ProviderRun begin(DataDirectory directory, WriteAheadLogs logs) throws IOException {
        if (lacksEncryption()) {
            throw new RefusedException("the member has encryption keys, and would write clear text without the bundle "
                    + ENCRYPTION + "; turn encryption off first (docs/encryption.md)");
        }
        ProviderRun begun = new ProviderRun(framework, directory, logs);
        run = begun;
        return begun;
    }

    /** Returns the member's directory, once the member has looked at it. */
    Optional<DataDirectory> directory() {
        return Optional.ofNullable(latestDirectory);
    }

    Set<String> required() {
        ProviderFiles known = files;
        try {
            return known == null ? Set.of() : known.required();
        } catch (IOException e) {
            // The member's start reports this.
            return Set.of();
        }
    }

    void changeEnded() {
        ProviderRun latest = run;
        if (latest != null) {
            latest.confirm();
        }
    }

    /** Stops requiring a bundle, because somebody has removed it. */
    void uninstalled(String bundle) {
        uninstalled.add(bundle);
        try {
            forgetUninstalled();
        } catch (IOException e) {
            LOG.warn("cannot record that {} was uninstalled: {}", bundle, FailureText.of(e));
        }
    }

    private synchronized void forgetUninstalled() throws IOException {
        ProviderFiles known = files;
        if (known != null && !uninstalled.isEmpty()) {
            Set<String> gone = Set.copyOf(uninstalled);
            Set<String> required = known.required();
            // A container upgrades a feature by installing the new version of a bundle beside the old one.
            required.removeIf(bundle -> gone.contains(bundle) && !framework.isInstalled(bundle));
            known.setRequired(required);
            uninstalled.removeAll(gone);
        }
    }
}
