package dev.quoin.operations;

import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.api.providers.CoreService;
import dev.quoin.api.server.Member;
import dev.quoin.operations.admin.AdminSocket;
import dev.quoin.operations.bundles.BundleDependencies;
import dev.quoin.operations.bundles.BundleStates;
import dev.quoin.operations.bundles.ComponentStates;
import dev.quoin.operations.bundles.Components;
import dev.quoin.operations.bundles.FailedComponents;
import dev.quoin.operations.bundles.InstalledBundles;
import dev.quoin.operations.bundles.MissingBundles;
import dev.quoin.operations.bundles.SingleVersions;
import dev.quoin.operations.bundles.UnsatisfiedReferences;
import dev.quoin.operations.work.AddedBundles;
import dev.quoin.operations.work.BundleInstall;
import dev.quoin.operations.work.BundleUninstall;
import dev.quoin.operations.work.BundleUpdate;
import dev.quoin.operations.work.Deadlines;
import dev.quoin.operations.work.LateProviders;
import dev.quoin.operations.work.Launcher;
import dev.quoin.operations.work.MemberHold;
import dev.quoin.operations.work.OpenDeployment;
import dev.quoin.operations.work.OperationPolicy;
import dev.quoin.operations.work.OperationThread;
import dev.quoin.operations.work.Overrides;
import dev.quoin.operations.work.PluginCalls;
import dev.quoin.operations.work.PluginThreads;
import dev.quoin.operations.work.Ports;
import dev.quoin.operations.work.ProviderChange;
import dev.quoin.operations.work.Readiness;
import dev.quoin.operations.work.RunningOperation;
import dev.quoin.operations.work.StartStop;
import dev.quoin.operations.work.UpdateCheck;
import dev.quoin.operations.work.UpdateContext;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleListener;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceListener;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.framework.hooks.resolver.ResolverHookFactory;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and connects this bundle's objects, and rechecks the member's bundles whenever a bundle or component changes.
 */
final class OperationsWiring implements AutoCloseable {
    /** The framework property for the directory of updated jars. Not set in a Karaf container. */
    private static final String OVERRIDES = "quoin.updates";
    /** The framework property for the directory of jars installed by command. Not set in a Karaf container. */
    private static final String ADDED = "quoin.bundles";
    /** The roles of the callback that learns that the member has failed, or was removed from its cluster. */
    private static final String[] ENDS = {Member.FATAL, Member.RETIRED};

    private static final Logger LOG = LoggerFactory.getLogger(OperationsWiring.class);

    private final BundleContext context;
    private final UpdateCheck check;
    private final Launcher launcher;
    private final BundleInventory inventory;
    private final MissingBundles missing;
    private final UnavailableHandler pages;
    private final OperationThread thread;
    private final QueryExecutor questions = new QueryExecutor();
    private final StartStop startStop;
    private final BundleOperations operations;
    private final AutomaticRewrite rewrites;
    private final BundleJars jars;
    private final Prerequisites prerequisites;
    /** Null while the member has no configuration, and so no directory. */
    private @Nullable AdminSocket socket;

    private @Nullable Path socketDirectory;
    private final BundleListener bundleListener = this::changed;
    /** Synchronous, so that a late event cannot undo the record of the next stop. */
    private final SynchronousBundleListener startListener = this::forgetStop;
    /** SCR signals a component's change of state by modifying a property of its own service. */
    private final ServiceListener componentListener = event -> questions.later(this::look);

    private final ServiceRegistration<ResolverHookFactory> hook;
    private final ServiceRegistration<?> failures;
    private final ServiceRegistration<?> lateProviders;

    OperationsWiring(
            BundleContext context,
            ServiceComponentRuntime runtime,
            MemberTracker tracker,
            Readiness readiness,
            OperationsConfig config) {
        this.context = context;
        this.launcher = new Launcher(context);
        AddedBundles added = new AddedBundles(path(context, ADDED));
        Overrides overrides = new Overrides(path(context, OVERRIDES), added);
        InstalledBundles bundles = new InstalledBundles(context);
        Components components = new Components(runtime);
        PluginCalls calls = new PluginCalls(context, new Deadlines(PluginThreads.of(bundles, added)));
        thread = new OperationThread(System::nanoTime, calls.deadlines());
        inventory = new BundleInventory(
                bundles, components, added, overrides, context.getBundle().getVersion(), calls);
        ComponentStates componentStates = new ComponentStates(runtime, context);
        // A container also runs other products, whose components say nothing about the member.
        Predicate<Bundle> watched = bundle -> added.isUsed() || InstalledBundles.usesOurs(bundle);
        FailedComponents failedComponents = new FailedComponents(
                () -> bundles.list(true).stream()
                        .filter(watched)
                        .flatMap(bundle -> componentStates.read(bundle).stream())
                        .toList(),
                questions::later);
        check = new UpdateCheck(bundles, watched, componentStates, readiness, new Ports(context), calls);
        UnsatisfiedReferences lacks = new UnsatisfiedReferences(bundles, components, tracker::missingEngine);
        missing = new MissingBundles(
                lacks::find,
                this::frameworkStops,
                readiness::failure,
                failedComponents,
                context.getProperty(Constants.FRAMEWORK_UUID));
        missing.reportStuck(calls.deadlines()::stuck);
        prerequisites =
                new Prerequisites(bundles, components, new Ports(context), tracker::hasSettings, readiness::failure);
        prerequisites.configured(isConfigured(config));
        pages = new UnavailableHandler(context, missing);
        MemberHold hold = new MemberHold(bundles, components, missing);
        BundleStates states = new BundleStates(
                bundles, components, bundle -> overrides.of(bundle).isPresent(), added::contains, failedComponents);
        BundleDependencies needs = new BundleDependencies(bundles, components);
        startStop = new StartStop(context, states, missing, hold, readiness, check);
        OpenDeployment deployment = new OpenDeployment(context);
        UpdateContext updates = new UpdateContext(
                context,
                overrides,
                needs,
                check,
                missing,
                hold,
                readiness,
                launcher,
                thread,
                tracker::engine,
                deployment);
        BackendMigrations moves = new BackendMigrations(tracker, bundles::has);
        RewriteOperation rewrite = new RewriteOperation(context, moves, bundles.providers()::notes);
        rewrites = new AutomaticRewrite(
                readiness::isReady,
                bundles.providers()::needRewrite,
                () -> thread.beginCancellable("rewrite", OperationPolicy.LOCAL, rewrite::run),
                System::nanoTime);
        operations = new BundleOperations(
                new BundleOperations.Delegates(
                        context,
                        bundles,
                        states,
                        missing,
                        prerequisites,
                        failedComponents,
                        readiness,
                        tracker,
                        moves,
                        rewrites,
                        startStop,
                        new BundleUpdate(updates),
                        new BundleInstall(
                                context, bundles, components, added, overrides, check, new ProviderChange(updates)),
                        new BundleUninstall(
                                needs,
                                added,
                                overrides,
                                missing,
                                readiness,
                                tracker::engine,
                                new ProviderChange(updates)),
                        thread),
                config,
                OperationPolicy.LOCAL);
        jars = new BundleJars(bundles, added, overrides, operations, components, tracker, check, calls, deployment);
        hook = context.registerService(ResolverHookFactory.class, new SingleVersions(context), null);
        Consumer<String> failed = reason -> {
            missing.failureIsPrivate(
                    hasThirdPartyEngine() || !bundles.providers().thirdParties().isEmpty());
            readiness.failed(reason);
        };
        failures = context.registerService(
                Consumer.class.getName(), failed, FrameworkUtil.asDictionary(Map.of(ServiceRoles.PROPERTY, ENDS)));
        lateProviders = new LateProviders(context, readiness, deployment, startStop, questions::later).register();
    }

    private boolean hasThirdPartyEngine() {
        try {
            return context.getServiceReferences(BackendFactory.class, null).stream()
                    .map(ServiceReference::getBundle)
                    .anyMatch(bundle -> bundle == null || !InstalledBundles.isOurs(bundle));
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private static @Nullable Path path(BundleContext context, String property) {
        String value = context.getProperty(property);
        return value == null ? null : Path.of(value);
    }

    static boolean isConfigured(OperationsConfig config) {
        return config.service_pid() != null;
    }

    /** The data directory. */
    static String directory(OperationsConfig config) {
        return config.data$_$dir().isEmpty() ? config.name() + ".etcd" : config.data$_$dir();
    }

    BundleOperations operations() {
        return operations;
    }

    BundleInventory inventory() {
        return inventory;
    }

    AutomaticRewrite rewrites() {
        return rewrites;
    }

    BundleJars jars() {
        return jars;
    }

    UpdateCheck check() {
        return check;
    }

    MissingBundles missing() {
        return missing;
    }

    /** Registers the listeners, and opens the admin socket in the background. */
    void start(OperationsConfig config) {
        context.addBundleListener(bundleListener);
        context.addBundleListener(startListener);
        try {
            context.addServiceListener(
                    componentListener, "(objectClass=" + ServiceComponentRuntime.class.getName() + ")");
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
        launcher.latest().ifPresent(exchange -> {
            RunningOperation operation =
                    new RunningOperation(exchange.operation(), OperationPolicy.LOCAL, System::nanoTime);
            operation.now("dependent bundles were refreshed; restarting them");
            // Bundles that have not restarted yet must not be reported as missing.
            missing.replacing(!exchange.end().isDone());
            thread.follow(operation, exchange.end().whenComplete((text, failure) -> {
                missing.replacing(false);
                questions.later(this::look);
            }));
        });
        configure(config);
        questions.later(startStop::resume);
        questions.repeat(AutomaticRewrite.LOOK_INTERVAL, rewrites::look);
    }

    /** Moves the admin socket if the data directory has changed. SCR never calls this during {@link #close}. */
    void configure(OperationsConfig config) {
        Path directory = isConfigured(config) ? Path.of(directory(config)) : null;
        if (!Objects.equals(directory, socketDirectory)) {
            closeSocket();
            socketDirectory = directory;
            if (directory != null) {
                socket = new AdminSocket(directory, operations, questions);
                questions.execute(socket::open);
            }
        }
        operations.configure(config);
        prerequisites.configured(directory != null);
        operations.dataWarning().ifPresent(LOG::warn);
        questions.later(this::look);
    }

    private void closeSocket() {
        if (socket != null) {
            socket.close();
            socket = null;
        }
    }

    private boolean frameworkStops() {
        return context.getBundle(Constants.SYSTEM_BUNDLE_ID).getState() == Bundle.STOPPING;
    }

    private void look() {
        if (frameworkStops()) {
            // Everything stops with the framework; nothing is missing.
            return;
        }
        missing.look();
        if (!missing.replacing()) {
            prerequisites.look();
        }
        pages.show();
    }

    private void forgetStop(BundleEvent event) {
        if (event.getType() == BundleEvent.STARTING || event.getType() == BundleEvent.UNINSTALLED) {
            missing.stopped(InstalledBundles.name(event.getBundle()), false);
        }
    }

    private void changed(BundleEvent event) {
        if (!InstalledBundles.isOurs(event.getBundle())
                && !CoreService.mayBeProvidedBy(
                        header -> event.getBundle().getHeaders("").get(header))
                && Components.offers(event.getBundle()).stream()
                        .noneMatch(type -> type.startsWith(InstalledBundles.PREFIX))) {
            return;
        }
        switch (event.getType()) {
            case BundleEvent.STARTED, BundleEvent.STOPPED, BundleEvent.UNRESOLVED, BundleEvent.UNINSTALLED ->
                questions.later(() -> {
                    if (event.getType() == BundleEvent.STARTED) {
                        startStop.started(event.getBundle());
                    }
                    look();
                });
            default -> {}
        }
    }

    @Override
    public void close() {
        questions.ignoreEvents();
        context.removeBundleListener(bundleListener);
        context.removeBundleListener(startListener);
        context.removeServiceListener(componentListener);
        hook.unregister();
        failures.unregister();
        lateProviders.unregister();
        thread.close();
        closeSocket();
        pages.hide();
        questions.close();
    }
}
