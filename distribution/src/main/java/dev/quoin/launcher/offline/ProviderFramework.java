package dev.quoin.launcher.offline;

import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.api.env.Disk;
import dev.quoin.api.providers.CoreService;
import dev.quoin.api.providers.Providers;
import dev.quoin.api.providers.StorageProviders;
import dev.quoin.api.storage.RefusedException;
import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.framework.NamedService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.SynchronousBundleListener;

/**
 * Gives an offline tool the providers that a member of this distribution and data directory would run on. The bundle {@code server}
 * binds and checks them as in a member. It starts no member, because {@code dev.quoin.member} is not configured.
 */
public final class ProviderFramework {

    /** Quoin's bundles that provide the services of {@link StorageProviders}, or choose among their providers. */
    private static final Set<String> OWN = Stream.of("wal", "snapshot", "backend", "server")
            .map(name -> "dev.quoin." + name)
            .collect(Collectors.toUnmodifiableSet());

    private static final String ENCRYPTION = "encryption";

    private static final Duration SETTLING_MAX = Duration.ofSeconds(30);

    /** The time for a plugin that registers a provider's service from another thread. */
    private static final Duration REGISTRATION_MAX = Duration.ofSeconds(5);

    private static final long POLL_MILLIS = 10;

    private final ToolFramework framework;
    private final BundleContext context;
    private volatile boolean started;

    private ProviderFramework(ToolFramework framework) {
        this.framework = framework;
        this.context = framework.context();
    }

    /**
     * Returns the providers. Their framework runs until the JVM exits.
     *
     * @param disk takes the place of Quoin's own disk, below all wrappers
     * @param configurations those that the member has from its flags or its deployment
     * @throws RefusedException with the reasons, if a provider is missing or refuses the directory
     */
    public static StorageProviders load(
            Path home,
            Path dataDirectory,
            Path walDirectory,
            Disk disk,
            Map<String, Map<String, Object>> configurations)
            throws IOException, BundleException, InterruptedException {
        Collection<String> problems = new LinkedHashSet<>();
        String reason;
        try {
            ToolFramework framework = ToolFramework.start(home, dataDirectory, StorageProviders.PACKAGES, problems);
            try {
                ProviderFramework search = new ProviderFramework(framework);
                search.offer(disk);
                // The member's flag for the keys implies this feature. Without keys it still names those that the files
                // need.
                framework.install(List.of(ENCRYPTION), configurations);
                return search.find(dataDirectory, walDirectory);
            } catch (IOException | Refusal e) {
                framework.stop();
                throw e;
            }
        } catch (Refusal refusal) {
            reason = refusal.reason();
        } catch (RefusedException refusal) {
            reason = refusal.getMessage();
        }
        throw new RefusedException(
                Stream.concat(Stream.of(reason), problems.stream()).collect(Collectors.joining("; ")));
    }

    /** Of two services of one bundle and ranking, the one that was registered first is used. */
    private void offer(Disk disk) {
        context.addBundleListener((SynchronousBundleListener) event -> {
            if (event.getType() == BundleEvent.STARTING
                    && CoreService.DISK.ownBundle().equals(event.getBundle().getSymbolicName())) {
                event.getBundle().getBundleContext().registerService(Disk.class, disk, null);
            }
        });
        context.registerService(
                BooleanSupplier.class,
                () -> started,
                FrameworkUtil.asDictionary(Map.of(ServiceRoles.PROPERTY, ServiceRoles.BUNDLES_STARTED)));
    }

    private StorageProviders find(Path dataDirectory, Path walDirectory) throws IOException, InterruptedException {
        start(bundle -> OWN.contains(String.valueOf(bundle.getSymbolicName())));
        start(ProviderFramework::mayProvide);
        Optional<Bundle> failed = Stream.of(context.getBundles())
                .filter(bundle -> bundle.getState() != Bundle.ACTIVE && declaresProvider(bundle))
                .findFirst();
        if (failed.isPresent() && !Files.exists(walDirectory)) {
            throw new RefusedException(
                    "the bundle " + failed.get().getSymbolicName() + " provides a core service, and does not start");
        }
        try {
            return settled().forTool(dataDirectory, walDirectory);
        } catch (RefusedException first) {
            // A provider may need another plugin's service, such as that of a key manager.
            boolean hasPlugins = start(ProviderFramework::isPlugin);
            long end = System.nanoTime() + (hasPlugins ? REGISTRATION_MAX.toNanos() : 0);
            while (System.nanoTime() - end < 0) {
                try {
                    return settled().forTool(dataDirectory, walDirectory);
                } catch (RefusedException notYet) {
                    Thread.sleep(10 * POLL_MILLIS);
                }
            }
            throw first;
        }
    }

    /** Returns whether it has found a bundle to start. */
    private boolean start(Predicate<Bundle> wanted) {
        List<Bundle> bundles = Stream.of(context.getBundles())
                .filter(bundle -> bundle.getState() != Bundle.ACTIVE && wanted.test(bundle))
                .toList();
        started = false;
        bundles.forEach(framework::start);
        return !bundles.isEmpty();
    }

    private static boolean mayProvide(Bundle bundle) {
        Map<String, String> headers = FrameworkUtil.asMap(bundle.getHeaders(""));
        return declaresProvider(bundle)
                || (ToolFramework.isThirdParty(bundle) && CoreService.mayBeProvidedBy(headers::get));
    }

    private static boolean declaresProvider(Bundle bundle) {
        String declared = String.valueOf(bundle.getHeaders("").get(Constants.PROVIDE_CAPABILITY));
        return StorageProviders.SERVICES.stream()
                .anyMatch(service -> declared.matches(".*" + Pattern.quote(service.type()) + "\\b.*")
                        && !service.ownBundle().equals(bundle.getSymbolicName()));
    }

    private static boolean isPlugin(Bundle bundle) {
        Map<String, String> headers = FrameworkUtil.asMap(bundle.getHeaders(""));
        return ToolFramework.isThirdParty(bundle)
                && (headers.get(Constants.BUNDLE_ACTIVATOR) != null || headers.get("Service-Component") != null);
    }

    private Providers settled() throws IOException, InterruptedException {
        started = true;
        Providers providers = NamedService.find(context, Providers.class.getName())
                .map(reference -> (Providers) context.getService(reference))
                .orElseThrow(() -> new RefusedException("the providers need a distribution with the feature server"));
        long end = System.nanoTime() + SETTLING_MAX.toNanos();
        while (!providers.isSettled()) {
            if (System.nanoTime() - end > 0) {
                throw new IOException("the providers have not started within " + SETTLING_MAX.toSeconds() + " s");
            }
            Thread.sleep(POLL_MILLIS);
        }
        return providers;
    }
}
