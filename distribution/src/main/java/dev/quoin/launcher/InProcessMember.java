package dev.quoin.launcher;

import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.api.join.Joining;
import dev.quoin.common.karaf.FeatureFile.BundleEntry;
import dev.quoin.launcher.embedded.FurtherBundles;
import dev.quoin.launcher.embedded.PromiseThreads;
import dev.quoin.launcher.embedded.SharedActivators;
import dev.quoin.launcher.embedded.SharedLibraries;
import dev.quoin.launcher.flags.Launch;
import dev.quoin.launcher.flags.ProxyMode;
import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.framework.CacheDirectory;
import dev.quoin.launcher.framework.ConfigurationFiles;
import dev.quoin.launcher.framework.FeatureList;
import dev.quoin.launcher.framework.FrameworkFacts;
import dev.quoin.launcher.framework.MemberBundles;
import dev.quoin.launcher.framework.NamedService;
import dev.quoin.launcher.process.ClientDrain;
import dev.quoin.launcher.process.ServerFramework;
import dev.quoin.launcher.process.WritableDirectories;
import dev.quoin.lib.log.EtcdLog;
import dev.quoin.lib.log.HostLog;
import dev.quoin.lib.log.LogLevel;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleException;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.SynchronousBundleListener;

/**
 * A member embedded in another program's JVM. It is configured by flags, as {@code bin/etcd} is, but it changes no
 * process-wide state, reads no environment variables, and leaves nothing behind when closed. Several may run side by
 * side, each in its own framework; library bundles on this class's class path are loaded once for all of them.
 *
 * <p>The methods use only JDK types, so that they can be called by reflection from code that has another OSGi
 * framework, or none, on its class path. Thread-safe.
 */
public final class InProcessMember implements AutoCloseable {
    private static final String CANNOT_START = "the member failed: ";

    private final Launch.Plan plan;
    private final List<BundleEntry> bundles;
    private final CacheDirectory cache;
    private final ServerFramework framework;
    private final List<EtcdLog> logs;
    private final SharedActivators activators;
    private final PromiseThreads promiseThreads = new PromiseThreads();
    private final CompletableFuture<Void> serving = new CompletableFuture<>();
    private final CompletableFuture<Void> voting = new CompletableFuture<>();
    private final Map<String, Map<String, Object>> configurations;
    private volatile @Nullable BiFunction<?, ?, ?> joinTransport;

    private InProcessMember(
            Launch.Plan plan,
            List<BundleEntry> bundles,
            CacheDirectory cache,
            Path home,
            List<EtcdLog> logs,
            SharedActivators activators,
            Map<String, String> facts) {
        this.plan = plan;
        this.configurations = new ConcurrentSkipListMap<>(plan.configurations());
        this.bundles = bundles;
        this.cache = cache;
        this.logs = logs;
        this.activators = activators;
        Properties logging = new Properties();
        plan.loggingTo(logging);
        Map<String, String> properties = new HashMap<>(facts);
        logging.stringPropertyNames().forEach(name -> properties.put(name, logging.getProperty(name)));
        framework = ServerFramework.create(home, cache, properties, plan.log());
        framework.beforeBundles(this::prepareFramework);
        framework.onWarning(this::warn);
        CompletableFuture<Void> open = new CompletableFuture<>();
        framework.whenServing(() -> open.complete(null));
        var unused = open.runAfterBoth(voting, () -> serving.complete(null));
    }

    private void prepareFramework(BundleContext context) {
        activators.join(context);
        context.addBundleListener(promiseThreads);
        Runnable votes = () -> voting.complete(null);
        if (plan.settings().joins() || plan.settings().listsMembers()) {
            offer(Runnable.class.getName(), votes, Map.of(ServiceRoles.PROPERTY, Joining.VOTING));
        } else {
            votes.run();
        }
        BiFunction<?, ?, ?> transport = joinTransport;
        if (transport != null) {
            offer(BiFunction.class.getName(), transport, Map.of(ServiceRoles.PROPERTY, Joining.TRANSPORT));
        }
    }

    /** Sets the service that {@link Joining#TRANSPORT} describes. Call it before {@link #start}. */
    public void joinThrough(BiFunction<?, ?, ?> transport) {
        joinTransport = transport;
    }

    /**
     * Reads and checks flags; nothing is started yet.
     *
     * @param home an unpacked distribution
     * @param temporary a directory for files of the framework's own, which are removed by {@link #close}
     * @param flags as {@code bin/etcd} takes them
     * @param features names of features; none for those of {@code etc/features.cfg}
     * @param more jars of further bundles, started after all others; one with the name of a feature's bundle replaces it
     * @throws IllegalArgumentException where the flags or features are refused, in etcd's words
     * @throws IOException where the distribution cannot be read or the directory not be written
     */
    public static InProcessMember prepare(
            Path home, Path temporary, List<String> flags, List<String> features, Collection<Path> more)
            throws IOException {
        List<EtcdLog> logs = new ArrayList<>();
        PrintStream out = new PrintStream(PrintStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        Launch launch = new Launch(out, out, Map.of(), settings -> kept(EtcdLog.open(settings), logs));
        try {
            Launch.Plan plan = launch.plan(flags).orElseThrow(() -> new IllegalArgumentException(launch.reason()));
            List<String> chosen = FeatureList.withImplied(
                    features.isEmpty() ? FeatureList.chosen(home, "") : features, plan.settings());
            FeatureList known = FeatureList.of(home);
            SharedLibraries shared = SharedLibraries.of(InProcessMember.class.getClassLoader(), home);
            List<BundleEntry> bundles = FurtherBundles.add(shared.without(known.expand(chosen), home), more, home);
            Map<String, String> facts = new HashMap<>(FrameworkFacts.of(plan.settings(), known, chosen));
            facts.putAll(shared.properties());
            SharedActivators activators = new SharedActivators(shared.activators());
            return new InProcessMember(plan, bundles, CacheDirectory.create(temporary), home, logs, activators, facts);
        } catch (Refusal refusal) {
            logs.forEach(EtcdLog::close);
            throw new IllegalArgumentException(refusal.reason(), refusal);
        } catch (IOException | RuntimeException e) {
            logs.forEach(EtcdLog::close);
            throw e;
        }
    }

    private static EtcdLog kept(EtcdLog opened, List<EtcdLog> logs) {
        logs.add(opened);
        return opened;
    }

    /**
     * Connects the member to its host application, and adds the checks that {@code bin/etcd} makes. Call it before {@link #start}.
     *
     * @param shared the properties that {@code MemberJvm} gives to the bundles
     * @param loggers the host's loggers by name, or null to log to standard error
     * @throws IllegalArgumentException if the flags describe a proxy, or a directory cannot be written
     */
    public void embed(Properties shared, @Nullable Function<String, System.Logger> loggers) {
        try {
            if (ProxyMode.isProxy(plan.settings())) {
                throw new IllegalArgumentException("a proxy cannot be embedded; start it with bin/etcd");
            }
            WritableDirectories.check(
                    plan.settings().text("data-dir"), plan.settings().text("wal-dir"));
        } catch (Refusal refusal) {
            throw new IllegalArgumentException(refusal.reason(), refusal);
        }
        configurations.replaceAll((pid, settings) -> {
            Map<String, Object> hosted = new HashMap<>(settings);
            hosted.remove(Launch.STANDALONE, true);
            return ConfigurationFiles.isSetByFlags(pid) ? hosted : settings;
        });
        framework.shareProperties(shared);
        framework.require(
                (installed, uninstalled) -> MemberBundles.check(installed, uninstalled, plan.settings(), this::warn));
        framework.beforeBundles(context -> {
            if (loggers != null) {
                offer(Function.class.getName(), loggers, Map.of(HostLog.SERVICE_PROPERTY, true));
            }
            context.addBundleListener((SynchronousBundleListener) event -> {
                if (event.getType() == BundleEvent.STOPPING && event.getBundle().equals(context.getBundle())) {
                    framework.failure().complete("its OSGi framework was stopped");
                }
            });
            prepareFramework(context);
        });
    }

    private void warn(String warning) {
        plan.log().write(LogLevel.WARN, forHost(warning));
    }

    private static String forHost(String message) {
        return message.replace(MemberBundles.WHERE, " to the member's features");
    }

    /**
     * Adds a Config Admin configuration. Call it before {@link #start}.
     *
     * @throws IllegalArgumentException if the settings of this PID are flags
     */
    public void configure(String pid, Map<String, Object> settings) {
        if (ConfigurationFiles.isSetByFlags(pid) || configurations.putIfAbsent(pid, settings) != null) {
            throw new IllegalArgumentException("the settings of " + pid + " are flags; give them as flags");
        }
    }

    /** Returns the values of a flag that takes a list, after defaults and the configuration file have been applied. */
    public List<String> values(String flag) {
        return plan.settings().list(flag);
    }

    /** Completes with the reason when the member fails or, after {@link #embed}, when its framework stops. */
    public CompletableFuture<String> failure() {
        return framework.failure().copy();
    }

    /** Completes with the reason when the member has ended because it was removed from its cluster. */
    public CompletableFuture<String> retirement() {
        return framework.retirement().copy();
    }

    /**
     * Starts the framework. Returns when all bundles are started, which is before the member serves.
     *
     * @throws IllegalStateException where a bundle cannot be started
     */
    public void start() {
        var unusedFailure = framework.failure().thenAccept(this::gaveUp);
        var unusedRetirement = framework.retirement().thenAccept(this::gaveUp);
        try {
            framework.start(bundles, configurations);
        } catch (Refusal refusal) {
            throw new IllegalStateException(forHost(refusal.reason()), refusal);
        }
    }

    private void gaveUp(String reason) {
        serving.completeExceptionally(new IllegalStateException(CANNOT_START + reason));
    }

    /**
     * Completes when the member first serves on its ports, or with an {@link IllegalStateException} if it fails first.
     * A member with {@code --join} or {@code --members} must also have become a voter.
     */
    public CompletableFuture<Void> serving() {
        return serving.copy();
    }

    /** The unsatisfied components, each with the services that it waits for. Explains a missing feature. */
    public Map<String, Collection<String>> waiting() {
        return framework.waiting();
    }

    /**
     * Registers a service in the framework.
     *
     * @param type the name of a JDK interface
     * @return an action that unregisters the service
     */
    public Runnable offer(String type, Object service, Map<String, Object> properties) {
        ServiceRegistration<?> registration =
                context().registerService(type, service, FrameworkUtil.asDictionary(properties));
        return registration::unregister;
    }

    /**
     * Looks up a service in the framework.
     *
     * @param type the name of an interface; the caller can cast the result to it only if it is a JDK type
     * @param filter an OSGi filter; empty for any service of the type
     * @return null if there is no such service
     */
    public @Nullable Object service(String type, String filter) {
        return NamedService.find(context(), type, filter)
                .<Object>map(context()::getService)
                .orElse(null);
    }

    /** Stops the bundle with this symbolic name. Returns false if there is none. */
    public boolean stopBundle(String symbolicName) {
        for (Bundle bundle : context().getBundles()) {
            if (symbolicName.equals(bundle.getSymbolicName())) {
                try {
                    bundle.stop(Bundle.STOP_TRANSIENT);
                    return true;
                } catch (BundleException e) {
                    throw new IllegalStateException(e.getMessage(), e);
                }
            }
        }
        return false;
    }

    private BundleContext context() {
        BundleContext context = framework.context();
        if (context == null) {
            throw new IllegalStateException("the member is not running");
        }
        return context;
    }

    /**
     * Lets the clients' requests in flight finish, stops the framework in order, and waits until it has stopped.
     *
     * @throws IllegalStateException if a bundle does not stop
     */
    @Override
    public void close() throws IOException {
        try {
            if (!framework.failure().isDone() && !framework.retirement().isDone()) {
                ClientDrain.await(framework, plan.log());
            }
            if (!framework.stop()) {
                throw new IllegalStateException(
                        "the member's bundles did not stop in time; a thread dump shows which one is blocked");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (BundleException e) {
            throw new IllegalStateException(e.getMessage(), e);
        } finally {
            serving.completeExceptionally(new IllegalStateException("the member was stopped"));
            promiseThreads.close();
            cache.close();
            logs.forEach(EtcdLog::close);
            activators.leave();
        }
    }
}
