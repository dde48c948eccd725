package dev.quoin.server.providers;

import dev.quoin.api.env.Disk;
import dev.quoin.api.providers.CoreService;
import dev.quoin.api.providers.Provider;
import dev.quoin.api.providers.ProviderChange;
import dev.quoin.api.providers.Providers;
import dev.quoin.api.providers.StorageProviders;
import dev.quoin.api.snapshot.DatabaseImages;
import dev.quoin.api.snapshot.SnapshotFiles;
import dev.quoin.api.storage.RefusedException;
import dev.quoin.api.storage.Stores;
import dev.quoin.api.wal.WriteAheadLogs;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.providers.Registrations.Registration;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.Constants;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.framework.hooks.service.EventListenerHook;
import org.osgi.framework.hooks.service.FindHook;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.runtime.ServiceComponentRuntime;

/** The providers in an OSGi framework. It connects the classes of this package with the framework's events. */
public final class FrameworkProviders implements Providers, AutoCloseable {
    private final BundleContext context;
    private final Bundle framework;
    private final ServiceComponentRuntime runtime;
    private final Registrations registrations;
    private final Rebinder rebinder;
    private final Inspectors inspectors;
    private final DeclaredProviders declared;
    private final ProviderHooks hooks;
    private final ProviderGuard guard = new ProviderGuard(new View());
    private final List<ProviderChange> changes = new CopyOnWriteArrayList<>();
    private final SynchronousBundleListener listener = this::bundleChanged;
    private @Nullable ServiceRegistration<?> hooked;

    public FrameworkProviders(BundleContext context, ServiceComponentRuntime runtime, BooleanSupplier bundlesStarted) {
        this.context = context;
        this.runtime = runtime;
        framework = context.getBundle(Constants.SYSTEM_BUNDLE_ID);
        registrations = new Registrations(context);
        inspectors = new Inspectors(context);
        declared = new DeclaredProviders(runtime);
        ActivatorWrappers wrappers = new ActivatorWrappers(registrations);
        WrapperRanks ranks = new WrapperRanks(runtime, wrappers);
        rebinder = new Rebinder(registrations, runtime, wrappers, ranks, this::frameworkStops, bundlesStarted);
        hooks = new ProviderHooks(registrations, ranks, wrappers, rebinder::changed);
    }

    public void open() {
        String[] types = {FindHook.class.getName(), EventListenerHook.class.getName()};
        hooked = context.registerService(types, hooks, null);
        context.addBundleListener(listener);
        rebinder.changed();
    }

    @Override
    public void close() {
        rebinder.close();
        context.removeBundleListener(listener);
        if (hooked != null) {
            hooked.unregister();
        }
    }

    public ProviderGuard guard() {
        return guard;
    }

    public void begin(ProviderChange change) {
        changes.add(change);
    }

    /** Ends a change. {@code completed} is false if the change is only no longer watched, because this bundle stops. */
    public void end(ProviderChange change, boolean completed) {
        changes.remove(change);
        if (completed && !frameworkStops()) {
            guard.changeEnded();
        }
    }

    @Override
    public List<Provider> list() {
        return registrations.list();
    }

    @Override
    public Set<String> required() {
        return guard.required();
    }

    @Override
    public boolean isSettled() {
        return rebinder.isSettled();
    }

    @Override
    public List<String> notes() {
        return guard.directory().map(inspectors::status).orElse(List.of());
    }

    @Override
    public boolean needsRewrite() throws IOException {
        Optional<DataDirectory> directory = guard.directory();
        // The rollback of a provider that is on trial needs the old files.
        return changes.isEmpty() && directory.isPresent() && inspectors.needRewrite(directory.get());
    }

    @Override
    public StorageProviders forTool(Path dataDirectory, Path walDirectory) throws IOException {
        DataDirectory directory = DataDirectory.of(dataDirectory, walDirectory.toString());
        String awaited = guard.awaited(new ProviderFiles(directory.snap()), StorageProviders.SERVICES);
        if (!awaited.isEmpty()) {
            throw new RefusedException("nothing was changed, because the member would be " + awaited);
        }
        inspectors.check(directory);
        return new StorageProviders(
                fence(Disk.class, best(Disk.class)),
                fence(WriteAheadLogs.class, best(WriteAheadLogs.class)),
                fence(SnapshotFiles.class, best(SnapshotFiles.class)),
                fence(DatabaseImages.class, best(DatabaseImages.class)),
                best(Stores.class),
                registrations.thirdParties().stream()
                        .filter(one -> StorageProviders.SERVICES.contains(one.service()))
                        .map(one -> new Provider(one.service(), one.bundle(), one.version(), 0, Provider.Role.WRAPS))
                        .toList());
    }

    private <T> T best(Class<T> type) throws RefusedException {
        ServiceReference<T> reference = context.getServiceReference(type);
        T service = reference == null ? null : context.getService(reference);
        if (service == null) {
            throw new RefusedException("the provider of " + type.getName() + " does not start");
        }
        return service;
    }

    /**
     * Returns a core service that throws only {@link IOException} and {@link RuntimeException}, after which a start closes what it
     * has opened. Quoin's own providers are returned as they are.
     */
    public <T> T fence(Class<T> type, T service) {
        if (registrations.thirdParties().stream()
                .noneMatch(one -> one.service().type().equals(type.getName()))) {
            return service;
        }
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> SafeCaller.call(() -> invoke(service, method, arguments), thrown -> {
                    if (thrown instanceof IOException io
                            && List.of(method.getExceptionTypes()).contains(IOException.class)) {
                        throw io;
                    }
                    throw thrown instanceof RuntimeException unchecked
                            ? unchecked
                            : new IllegalStateException(
                                    type.getSimpleName() + "." + method.getName() + " threw " + thrown, thrown);
                })));
    }

    /** Returns the WAL like {@link #fence}, with the default methods that its wrappers do not forward. */
    public WriteAheadLogs logs(WriteAheadLogs first) {
        boolean wrapped = registrations.thirdParties().stream().anyMatch(one -> one.service() == CoreService.WAL);
        return wrapped ? fence(WriteAheadLogs.class, new ChainedLogs(first, this::logsInUse)) : first;
    }

    private ChainedLogs.Chain logsInUse() {
        List<WriteAheadLogs> providers = new ArrayList<>();
        List<ServiceReference<?>> fetched = new ArrayList<>();
        for (Registration one : registrations.inUse(registrations.of(CoreService.WAL))) {
            if (!(context.getService(one.reference()) instanceof WriteAheadLogs logs)) {
                break;
            }
            providers.add(logs);
            fetched.add(one.reference());
        }
        return new ChainedLogs.Chain(providers, () -> fetched.forEach(context::ungetService));
    }

    private static @Nullable Object invoke(Object service, Method method, Object @Nullable [] arguments)
            throws Throwable {
        try {
            return method.invoke(service, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    private void bundleChanged(BundleEvent event) {
        if (event.getType() == BundleEvent.UNINSTALLED) {
            guard.uninstalled(Registrations.name(event.getBundle()));
        }
    }

    private boolean frameworkStops() {
        return framework.getState() == Bundle.STOPPING;
    }

    private static boolean declaresCoreService(Bundle bundle) {
        return servicesInManifest(bundle)
                .flatMap(type -> CoreService.ofType(type).stream())
                .anyMatch(service -> !service.ownBundle().equals(bundle.getSymbolicName()));
    }

    private static Stream<String> servicesInManifest(Bundle bundle) {
        return Stream.ofNullable(bundle.adapt(BundleRevision.class))
                .flatMap(revision -> revision.getDeclaredCapabilities("osgi.service").stream())
                .map(capability -> capability.getAttributes().get(Constants.OBJECTCLASS))
                .flatMap(types -> types instanceof Collection<?> many ? many.stream() : Stream.of(types))
                .map(String::valueOf);
    }

    /** Returns the services of an active bundle's manifest and components, whether or not they are registered. */
    private Stream<String> declaredServices(Bundle bundle) {
        return Stream.concat(
                servicesInManifest(bundle),
                runtime.getComponentDescriptionDTOs(bundle).stream()
                        .flatMap(component -> Stream.of(component.serviceInterfaces)));
    }

    private final class View implements ProviderGuard.Framework {
        @Override
        public boolean isSettled() {
            return rebinder.isSettled();
        }

        @Override
        public List<ThirdParty> thirdParties() {
            return registrations.thirdParties();
        }

        @Override
        public Set<String> changing() {
            return changes.stream().flatMap(change -> change.bundles().stream()).collect(Collectors.toSet());
        }

        @Override
        public List<String> unstarted() {
            return installed()
                    .filter(bundle -> bundle.getState() != Bundle.ACTIVE && declaresCoreService(bundle))
                    .map(Registrations::name)
                    .toList();
        }

        @Override
        public List<DeclaredProviders.Pending> pending() {
            return active().flatMap(declared::pending).toList();
        }

        @Override
        public boolean isOff(String name) {
            return inspectors.has(name)
                    && active().anyMatch(bundle -> Registrations.name(bundle).equals(name) && declared.isOff(bundle));
        }

        @Override
        public void inspect(DataDirectory directory) throws IOException {
            inspectors.check(directory);
        }

        @Override
        public boolean isConfigured(String pid) throws IOException {
            ServiceReference<ConfigurationAdmin> reference = context.getServiceReference(ConfigurationAdmin.class);
            ConfigurationAdmin admin = reference == null ? null : context.getService(reference);
            if (admin == null) {
                return false;
            }
            try {
                return admin.listConfigurations("(" + Constants.SERVICE_PID + "=" + pid + ")") != null;
            } catch (InvalidSyntaxException e) {
                throw new IllegalArgumentException(pid, e);
            } finally {
                context.ungetService(reference);
            }
        }

        /** Returns the active bundles that may have a third party's provider. */
        private Stream<Bundle> active() {
            return installed()
                    .filter(bundle -> bundle.getState() == Bundle.ACTIVE
                            && (!Registrations.isQuoins(bundle) || declaresCoreService(bundle)));
        }

        @Override
        public boolean isInstalled(String name) {
            return installed().anyMatch(bundle -> Registrations.name(bundle).equals(name));
        }

        @Override
        public boolean isDropped(ThirdParty provider) {
            List<Bundle> versions = installed()
                    .filter(bundle -> Registrations.name(bundle).equals(provider.bundle()))
                    .toList();
            return !versions.isEmpty()
                    && versions.stream()
                            .allMatch(bundle -> bundle.getState() == Bundle.ACTIVE
                                    && !bundle.getVersion().toString().equals(provider.version())
                                    && declaredServices(bundle)
                                            .noneMatch(provider.service().type()::equals));
        }

        private Stream<Bundle> installed() {
            return Stream.of(framework.getBundleContext().getBundles())
                    .filter(bundle -> bundle.getState() != Bundle.UNINSTALLED);
        }
    }
}
