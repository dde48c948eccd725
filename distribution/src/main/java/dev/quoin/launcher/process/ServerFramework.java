package dev.quoin.launcher.process;

import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.common.karaf.FeatureFile.BundleEntry;
import dev.quoin.launcher.flags.LaunchLog;
import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.flags.Refusal.Form;
import dev.quoin.launcher.framework.CacheDirectory;
import dev.quoin.launcher.framework.ClassPathBundles;
import dev.quoin.launcher.framework.ComponentProblems;
import dev.quoin.launcher.framework.ConfigurationWriter;
import dev.quoin.launcher.framework.FeatureList;
import dev.quoin.launcher.framework.FrameworkFacts;
import dev.quoin.launcher.framework.HeapConfigurations;
import dev.quoin.launcher.framework.MemberBundles;
import dev.quoin.launcher.framework.NamedService;
import dev.quoin.launcher.framework.Serving;
import dev.quoin.launcher.framework.StartOrder;
import dev.quoin.launcher.update.AddedBundles;
import dev.quoin.launcher.update.BundleRefresh;
import dev.quoin.launcher.update.InterruptedChanges;
import dev.quoin.launcher.update.PluginAdvice;
import dev.quoin.launcher.update.Updates;
import java.io.File;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.AllServiceListener;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.framework.connect.ConnectFrameworkFactory;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.wiring.FrameworkWiring;

/**
 * A framework with the chosen bundles. They are installed and started by start level, those below {@value
 * #FIRST_LEVEL_OF_OURS} first: SCR and Config Admin. Then the configurations are written, and then ours are started, so
 * that no component is activated without its configuration. Stopping goes the other way.
 */
public final class ServerFramework {
    private static final int FIRST_LEVEL_OF_OURS = 10;
    private static final long STOP_MILLIS_MAX = 10_000;

    /** After this time, a bundle whose start has not returned is named in a warning. */
    private static final long START_SECONDS = 30;
    /** Netty, protobuf and Xodus look for these, and do without where they are missing. */
    public static final String SYSTEM_PACKAGES = "sun.misc,sun.nio.ch";

    /** The service that is there while a member serves; by its name, because its class is not ours. */
    private static final String READY = "dev.quoin.api.server.Ready";
    /** Handles the failure of a member while one of its bundles is updated, or when a provider has arrived. */
    private static final String FAILURE_HANDLER = "(|(quoin.role=" + ServiceRoles.FATAL_IN_OPERATION + ")(quoin.role="
            + ServiceRoles.FATAL_OUTSIDE_OPERATION + "))";
    /** With the framework's UUID, a property that {@code operations} sets while {@code peer} or {@code auth} is stopped. */
    private static final String WITHHELD = "quoin.withheld.";

    private final Path home;
    private final Framework framework;
    private final CompletableFuture<String> failure = new CompletableFuture<>();
    private final CompletableFuture<String> retirement = new CompletableFuture<>();
    private final Serving serving = new Serving(failure::complete);
    private final StartOrder order = new StartOrder();
    private final List<Path> uninstalled = new ArrayList<>();
    private final @Nullable String updatesDirectory;
    private final AddedBundles added;
    private final PluginAdvice advice;
    private final ClassPathBundles classPath;
    private Consumer<String> warnings = warning -> {};
    private Runnable whenServing = () -> {};
    private Consumer<BundleContext> beforeBundles = context -> {};
    private Properties sharedProperties = System.getProperties();
    private BundlesCheck check = (bundles, uninstalledJars) -> {};

    /** Looks at the installed bundles before any is started. */
    public interface BundlesCheck {
        void check(List<Bundle> bundles, List<Path> uninstalledJars) throws Refusal;
    }

    private ServerFramework(
            Path home, Framework framework, Map<String, String> properties, ClassPathBundles classPath) {
        this.home = home;
        this.framework = framework;
        this.updatesDirectory = properties.get(FrameworkFacts.UPDATES);
        this.added = new AddedBundles(properties.get(FrameworkFacts.BUNDLES), warning -> warnings.accept(warning));
        this.classPath = classPath;
        this.advice = new PluginAdvice(Stream.of(FrameworkFacts.BUNDLES, FrameworkFacts.UPDATES)
                .flatMap(name -> Stream.ofNullable(properties.get(name)))
                .map(Path::of)
                .toList());
    }

    /** Prepares a framework that keeps its files in {@code cache}; {@code more} are further properties of it. */
    public static ServerFramework create(Path home, CacheDirectory cache, Map<String, String> more, LaunchLog log) {
        Map<String, String> properties = properties(cache.framework());
        properties.put(HeapConfigurations.PROPERTY, HeapConfigurations.NAME);
        properties.putAll(more);
        ClassPathBundles classPath = new ClassPathBundles(home);
        return new ServerFramework(
                home, factory().newFramework(withLog(properties, log), classPath), properties, classPath);
    }

    @SuppressWarnings("unchecked") // Felix takes its logger from a map that OSGi declares to hold strings
    private static Map<String, String> withLog(Map<String, String> properties, LaunchLog log) {
        Map<String, Object> all = new HashMap<>(properties);
        all.put("felix.log.logger", new FelixLines(log));
        return (Map<String, String>) (Map<String, ?>) all;
    }

    /** A framework as a member has it, with nothing installed. */
    public static Framework bare(CacheDirectory cache) {
        return bare(cache, Map.of());
    }

    /** The same, with further framework properties. */
    public static Framework bare(CacheDirectory cache, Map<String, String> more) {
        Map<String, String> properties = properties(cache.framework());
        properties.putAll(more);
        return factory().newFramework(properties, null);
    }

    /** The launcher's own, whatever else the calling thread may see. */
    private static ConnectFrameworkFactory factory() {
        return ServiceLoader.load(ConnectFrameworkFactory.class, ServerFramework.class.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no OSGi framework on the class path"));
    }

    private static Map<String, String> properties(File storage) {
        Map<String, String> properties = new HashMap<>();
        properties.put(Constants.FRAMEWORK_STORAGE, storage.getPath());
        properties.put(Constants.FRAMEWORK_STORAGE_CLEAN, Constants.FRAMEWORK_STORAGE_CLEAN_ONFIRSTINIT);
        properties.put(Constants.FRAMEWORK_SYSTEMPACKAGES_EXTRA, SYSTEM_PACKAGES);
        properties.put("felix.bootdelegation.implicit", "false");
        properties.put("felix.service.urlhandlers", "false");
        properties.put("felix.cache.locking", "false");
        properties.put("felix.resolver.parallelism", "1");
        properties.put("felix.shutdown.hook", "false");
        properties.put("felix.log.level", "1");
        // Configurations hold passwords, so Config Admin gets no files.
        properties.put(HeapConfigurations.PROPERTY, "memory");
        properties.put("ds.loglevel", "warn");
        // How soon SCR announces that a component has changed its state, in milliseconds.
        properties.put("ds.service.changecount.timeout", "500");
        return properties;
    }

    /** What to do whenever the member begins to serve on open ports; on a bundle's thread, so it must be short. */
    public void whenServing(Runnable action) {
        whenServing = action;
    }

    /** Sets the consumer of warnings: problems that do not keep the framework from starting. */
    public void onWarning(Consumer<String> listener) {
        warnings = listener;
    }

    /** What to do before the first bundle is installed. */
    public void beforeBundles(Consumer<BundleContext> action) {
        beforeBundles = action;
    }

    /** Replaces the system properties as the place where bundles keep state; see {@code MemberJvm.properties}. */
    public void shareProperties(Properties properties) {
        sharedProperties = properties;
    }

    /** Sets the check that the installed bundles must pass. */
    public void require(BundlesCheck required) {
        check = required;
    }

    /** Completed with the reason when the member gives up, exceptionally never. */
    public CompletableFuture<String> failure() {
        return failure;
    }

    /** Completes when the member has ended because its cluster goes on without it. */
    public CompletableFuture<String> retirement() {
        return retirement;
    }

    public void start(List<BundleEntry> bundles, Map<String, Map<String, Object>> configurations) throws Refusal {
        try {
            framework.init();
            BundleContext context = framework.getBundleContext();
            context.addBundleListener(new HeapConfigurations());
            beforeBundles.accept(context);
            offerFailure(context);
            BundleRefresh refresh = offerExchange(context);
            // The member opens its data directory only when every service that it may need is registered.
            AtomicBoolean started = new AtomicBoolean();
            String withheld = WITHHELD + context.getProperty(Constants.FRAMEWORK_UUID);
            context.registerService(
                    BooleanSupplier.class,
                    () -> started.get()
                            && framework.getState() == Bundle.ACTIVE
                            && !refresh.bundlesDown()
                            && sharedProperties.getProperty(withheld) == null,
                    FrameworkUtil.asDictionary(Map.of(ServiceRoles.PROPERTY, ServiceRoles.BUNDLES_STARTED)));
            context.registerService(
                    Runnable.class,
                    whenServing,
                    FrameworkUtil.asDictionary(Map.of(ServiceRoles.PROPERTY, ServiceRoles.SERVING)));
            context.addBundleListener((SynchronousBundleListener) this::bundleChanged);
            context.addServiceListener(
                    (AllServiceListener) this::serviceChanged, "(" + Constants.OBJECTCLASS + "=" + READY + ")");
            if (updatesDirectory != null) {
                InterruptedChanges.settle(
                        Path.of(updatesDirectory).resolve("..").normalize(), warnings);
            }
            Updates updates = new Updates(updatesDirectory, warnings);
            List<Bundle> own = new ArrayList<>();
            for (BundleEntry entry : bundles) {
                install(context, entry, updates)
                        .filter(bundle -> entry.url().startsWith(FeatureList.OWN_URL)
                                || entry.url().startsWith("file:"))
                        .ifPresent(own::add);
            }
            added.install(context, updates).forEach(bundle -> order.add(bundle, AddedBundles.START_LEVEL));
            updates.warnOfUnused();
            List<Bundle> installed = order.bundles();
            check.check(installed, uninstalled);
            MemberBundles.checkEncryption(installed, uninstalled, configurations.keySet());
            framework.start();
            // All at once costs a tenth less than one by one; a bundle that cannot be resolved fails when it is
            // started.
            FrameworkWiring wiring = framework.adapt(FrameworkWiring.class);
            wiring.resolveBundles(installed);
            own.addAll(updates.installed());
            classPath.begin(installed, ClassPathBundles.usersOf(own, installed, wiring));
            int ours = 0;
            while (ours < installed.size() && order.level(installed.get(ours)) < FIRST_LEVEL_OF_OURS) {
                start(installed.get(ours++));
            }
            new ConfigurationWriter(context).write(configurations);
            for (Bundle bundle : installed.subList(ours, installed.size())) {
                if (added.contains(bundle) || updates.installed().contains(bundle)) {
                    startWatched(bundle);
                } else {
                    start(bundle);
                }
            }
            started.set(true);
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        } catch (BundleException e) {
            throw new Refusal(Form.FATAL, "the OSGi framework does not start: " + e.getMessage());
        }
    }

    private void serviceChanged(ServiceEvent event) {
        if (event.getType() == ServiceEvent.REGISTERED) {
            serving.set(true);
        } else if (event.getType() == ServiceEvent.UNREGISTERING) {
            serving.set(false);
        }
    }

    private BundleRefresh offerExchange(BundleContext context) {
        BundleRefresh exchange = new BundleRefresh(framework.adapt(FrameworkWiring.class), order, serving, context);
        context.registerService(
                new String[] {Function.class.getName(), Supplier.class.getName()},
                exchange,
                FrameworkUtil.asDictionary(Map.of(ServiceRoles.PROPERTY, ServiceRoles.EXCHANGE)));
        return exchange;
    }

    private void offerFailure(BundleContext context) {
        offer(context, ServiceRoles.FATAL, reason -> {
            if (!serving.takes(reason) && !takenByOperation(context, reason)) {
                failure.complete(advice.addTo(reason));
            }
        });
        offer(context, ServiceRoles.RETIRED, retirement::complete);
    }

    /** A bundle may fail during its update; the running operation then rolls it back. */
    private static boolean takenByOperation(BundleContext context, String reason) {
        try {
            for (ServiceReference<?> reference : context.getServiceReferences(Predicate.class, FAILURE_HANDLER)) {
                if (context.getService(reference) instanceof Predicate<?> handler && asked(handler, reason)) {
                    return true;
                }
            }
            return false;
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    @SuppressWarnings("unchecked") // the filter says what it takes
    private static boolean asked(Predicate<?> handler, String reason) {
        return ((Predicate<String>) handler).test(reason);
    }

    private static void offer(BundleContext context, String role, Consumer<String> taker) {
        context.registerService(
                Consumer.class.getName(), taker, FrameworkUtil.asDictionary(Map.of(ServiceRoles.PROPERTY, role)));
    }

    private Optional<Bundle> install(BundleContext context, BundleEntry entry, Updates updates) throws Refusal {
        Path jar =
                entry.url().startsWith("file:") ? Path.of(URI.create(entry.url())) : FeatureList.jar(home, entry.url());
        if (added.isUninstalled(jar)) {
            uninstalled.add(jar);
            return Optional.empty();
        }
        Bundle bundle = updates.install(context, jar, classPath.locationOf(jar));
        order.add(bundle, entry.startLevel());
        return Optional.of(bundle);
    }

    /** A plugin's start runs on this thread, so one that never returns would block the member in silence. */
    private void startWatched(Bundle bundle) throws Refusal {
        CountDownLatch returned = new CountDownLatch(1);
        Thread watcher = new Thread(() -> warnIfSlow(bundle, returned), "quoin-start-watch");
        watcher.setDaemon(true);
        watcher.start();
        try {
            start(bundle);
        } finally {
            returned.countDown();
        }
    }

    private void warnIfSlow(Bundle bundle, CountDownLatch returned) {
        try {
            if (!returned.await(START_SECONDS, TimeUnit.SECONDS)) {
                warnings.accept(advice.addTo(
                        "the bundle " + bundle.getSymbolicName() + " has not started within " + START_SECONDS + " s"));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    PluginAdvice advice() {
        return advice;
    }

    private void start(Bundle bundle) throws Refusal {
        if (bundle.getHeaders("").get(Constants.FRAGMENT_HOST) != null) {
            return;
        }
        try {
            bundle.start(Bundle.START_TRANSIENT | Bundle.START_ACTIVATION_POLICY);
        } catch (BundleException e) {
            if (!added.contains(bundle)) {
                throw new Refusal(
                        Form.FATAL, advice.addTo("the bundle " + bundle + " does not start: " + e.getMessage()));
            }
            added.failed(bundle, e);
        }
    }

    /** Where services are offered and found, while the framework runs. */
    public BundleContext context() {
        return framework.getBundleContext();
    }

    /** Components that wait for services, see {@link ComponentProblems}. */
    public Map<String, Collection<String>> waiting() {
        BundleContext context = framework.getBundleContext();
        return context == null ? Map.of() : new ComponentProblems(context).waiting();
    }

    /** Waits until the framework is stopped from within. */
    void awaitStop() throws InterruptedException {
        FrameworkEvent event;
        do {
            event = framework.waitForStop(0);
        } while (event.getType() == FrameworkEvent.STOPPED_UPDATE);
    }

    /** Stops all bundles. Returns false if some are still not stopped after {@value #STOP_MILLIS_MAX} ms. */
    public boolean stop() throws InterruptedException, BundleException {
        framework.stop();
        return framework.waitForStop(STOP_MILLIS_MAX).getType() != FrameworkEvent.WAIT_TIMEDOUT;
    }

    /**
     * When the framework is to stop, the member goes first: a leader transfers leadership to another member, for which it needs
     * the endpoint with its peer streams.
     */
    private void bundleChanged(BundleEvent event) {
        if (event.getType() != BundleEvent.STOPPING || event.getBundle().getBundleId() != Constants.SYSTEM_BUNDLE_ID) {
            return;
        }
        Bundle member = NamedService.find(context(), READY)
                .map(ServiceReference::getBundle)
                .orElse(null);
        if (member == null) {
            return;
        }
        try {
            member.stop(Bundle.STOP_TRANSIENT);
        } catch (BundleException e) {
            throw new IllegalStateException("the member does not stop", e);
        }
    }
}
