package dev.quoin.launcher.offline;

import dev.quoin.api.backend.BackendFactory;
import dev.quoin.launcher.framework.ComponentProblems;
import dev.quoin.launcher.framework.MemberBundles;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.osgi.framework.AllServiceListener;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.wiring.BundleWiring;

/** Starts installed bundles one by one until a storage engine is registered. It never starts the member. */
final class EngineSearch {
    /** The time for an engine that registers its service from another thread. */
    private static final long REGISTRATION_SECONDS_MAX = 10;

    private final BundleContext context;
    private final String name;
    private final ToolFramework framework;

    /** @param name the engine's name; if it is empty, any engine is accepted */
    EngineSearch(ToolFramework framework, String name) {
        this.context = framework.context();
        this.name = name;
        this.framework = framework;
    }

    /** Starts the bundles that may be engines, each after the libraries that it imports. */
    Optional<BackendFactory> startEngines() {
        return startUntilFound(candidates());
    }

    /** Looks further if a started bundle has no engine yet: it may need another bundle's service, or more time. */
    Optional<BackendFactory> completeEngines() throws InterruptedException {
        if (incomplete().isEmpty()) {
            return registered();
        }
        Semaphore changes = new Semaphore(0);
        context.addServiceListener((AllServiceListener) event -> changes.release());
        Optional<BackendFactory> engine = startUntilFound(Arrays.stream(context.getBundles())
                        .filter(ToolFramework::isThirdParty)
                        .toList())
                .or(this::declared);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(REGISTRATION_SECONDS_MAX);
        while (engine.isEmpty()
                && deadline - System.nanoTime() > 0
                && changes.tryAcquire(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
            changes.drainPermits();
            engine = registered();
        }
        for (Bundle bundle : incomplete()) {
            framework.report(bundle, new ComponentProblems(context).of(bundle.getSymbolicName()));
        }
        return engine;
    }

    /** The bundles that were installed last come first, because the tool has already looked at the distribution's engines. */
    private List<Bundle> candidates() {
        return Arrays.stream(context.getBundles())
                .filter(MemberBundles::mayBeEngine)
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    private List<Bundle> incomplete() {
        return candidates().stream()
                .filter(bundle ->
                        bundle.getState() == Bundle.ACTIVE && engines(bundle).isEmpty())
                .toList();
    }

    private Optional<BackendFactory> startUntilFound(List<Bundle> bundles) {
        for (Bundle bundle : bundles) {
            framework.start(bundle);
            Optional<BackendFactory> engine = registered();
            if (engine.isPresent()) {
                return engine;
            }
        }
        return Optional.empty();
    }

    private Optional<BackendFactory> registered() {
        return Arrays.stream(context.getBundles())
                .flatMap(bundle -> engines(bundle).stream())
                .filter(this::isWanted)
                .findFirst();
    }

    private List<BackendFactory> engines(Bundle bundle) {
        List<BackendFactory> engines = new ArrayList<>();
        ServiceReference<?>[] references = bundle.getRegisteredServices();
        for (ServiceReference<?> reference : references == null ? new ServiceReference<?>[0] : references) {
            List<String> types = List.of((String[]) reference.getProperty(Constants.OBJECTCLASS));
            if (types.contains(BackendFactory.class.getName())
                    && context.getService(reference) instanceof BackendFactory engine) {
                engines.add(engine);
            }
        }
        return engines;
    }

    /** An engine whose component needs a running member can name a factory for the tools in {@code META-INF/services}. */
    private Optional<BackendFactory> declared() {
        for (Bundle bundle : incomplete()) {
            try {
                ClassLoader loader = bundle.adapt(BundleWiring.class).getClassLoader();
                for (BackendFactory engine : ServiceLoader.load(BackendFactory.class, loader)) {
                    if (isWanted(engine)) {
                        return Optional.of(engine);
                    }
                }
            } catch (ServiceConfigurationError | LinkageError e) {
                framework.report(bundle, e.toString());
            }
        }
        return Optional.empty();
    }

    private boolean isWanted(BackendFactory engine) {
        return name.isEmpty() || engine.name().equals(name);
    }
}
