package dev.quoin.deploy;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.api.providers.DeployedProviders;
import dev.quoin.api.status.StatusSource;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.local.Configurations;
import dev.quoin.deploy.local.FrameworkBundles;
import dev.quoin.deploy.local.FrameworkChecks;
import dev.quoin.deploy.local.GateRegistration;
import dev.quoin.deploy.local.Inspector;
import dev.quoin.deploy.local.JarStore;
import dev.quoin.deploy.local.PublicKeys;
import dev.quoin.deploy.local.Services;
import dev.quoin.deploy.local.StateFile;
import dev.quoin.deploy.remote.Candidates;
import dev.quoin.deploy.remote.CommandRequests;
import dev.quoin.deploy.remote.DeployService;
import dev.quoin.deploy.remote.MemberCluster;
import dev.quoin.deploy.remote.PeerClient;
import dev.quoin.deploy.remote.PeerPages;
import dev.quoin.deploy.rollout.Documents;
import dev.quoin.deploy.rollout.Installation;
import dev.quoin.deploy.rollout.Reconciler;
import dev.quoin.deploy.rollout.StateStore;
import io.grpc.BindableService;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds this bundle's parts, registers its services, and owns its threads. */
final class DeployWiring {
    private static final Logger LOG = LoggerFactory.getLogger(DeployWiring.class);
    private static final long RETRY_MILLIS = 500;
    private static final long STOP_MILLIS_MAX = 5_000;
    private static final int QUEUED_MAX = 16;

    private final BundleContext context;
    private final Services services;
    private final DeployConfig config;
    private final Configurations configurations;
    private final PublicKeys keys;
    private final GateRegistration gate;
    private final Thread thread = new Thread(this::run, "quoin-deploy");
    private final List<ServiceRegistration<?>> registrations = new CopyOnWriteArrayList<>();
    private final List<ExecutorService> pools = new CopyOnWriteArrayList<>();

    /** Whether the first attempt to restore the deployed configurations has ended, whatever its result. */
    private volatile boolean triedOnce;

    DeployWiring(BundleContext context, ConfigurationAdmin admin, Services services, DeployConfig config) {
        this.context = context;
        this.services = services;
        this.config = config;
        configurations = new Configurations(admin, context, services);
        keys = new PublicKeys(
                Stream.of(String.join(",", config.deploy$_$public$_$keys()).split(",", -1))
                        .map(String::strip)
                        .filter(source -> !source.isEmpty())
                        .toList());
        gate = new GateRegistration(context, services);
    }

    /** Begins to follow deployments, unless the member has no public keys. */
    void start() {
        if (!keys.sources().isEmpty()) {
            // The member opens its store only after the configurations are back, since its engine may need one.
            register(
                    BooleanSupplier.class,
                    () -> triedOnce,
                    Map.of(ServiceRoles.PROPERTY, ServiceRoles.BUNDLES_STARTED));
            thread.setDaemon(true);
            thread.start();
        }
    }

    void stop() throws InterruptedException {
        services.stop();
        thread.join(STOP_MILLIS_MAX);
        registrations.forEach(ServiceRegistration::unregister);
        gate.unregister();
        pools.forEach(ExecutorService::shutdown);
    }

    private void run() {
        try {
            DeployLoop loop = buildUntilItWorks();
            pool("review", 1).execute(loop::watchForNewerDecisions);
            loop.run();
        } catch (CancellationException stopped) {
            LOG.debug("stopped following deployments");
        }
    }

    /** Tries until the member's keys and its own copy of the deployment can be read. Meanwhile it replicates, and its clients wait. */
    private DeployLoop buildUntilItWorks() {
        while (true) {
            try {
                return build();
            } catch (DeployException | RuntimeException e) {
                services.requireRunning();
                if (!triedOnce) {
                    LOG.error("cannot follow deployments", e);
                }
                gate.demand("the member cannot follow deployments: " + e.getMessage(), List.of(), false);
            } finally {
                triedOnce = true;
            }
            services.pause(RETRY_MILLIS);
        }
    }

    private DeployLoop build() throws DeployException {
        Path directory = Path.of(
                        config.data$_$dir().isEmpty() ? config.name() + ".etcd" : config.data$_$dir(), "quoin.deploy")
                .toAbsolutePath();
        StateStore store = new StateFile(directory, services);
        if (!store.get().joined()) {
            // Without a key the member cannot tell what it must run. One that has served keeps what it runs.
            keys.requireAny();
        }
        JarStore jars = new JarStore(directory.resolve("jars"));
        MemberCluster cluster = new MemberCluster(
                services,
                new PeerClient(services, Duration.ofMillis(config.election$_$timeout())),
                jars,
                config.deploy$_$cluster$_$name());
        FrameworkBundles bundles = new FrameworkBundles(context, services, jars, configurations);
        Documents documents = new Documents(store, cluster, keys);
        Installation installation =
                new Installation(bundles, configurations, new FrameworkChecks(context, services), gate);
        Reconciler reconciler = new Reconciler(
                store,
                cluster,
                installation,
                documents,
                () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()),
                config.deploy$_$optional());
        reconciler.start();

        Inspector inspector = new Inspector(services, bundles, configurations, store);
        Candidates candidates = new Candidates(cluster, documents, keys, inspector, pool("check", 1));
        CommandRequests requests =
                new CommandRequests(cluster, documents, reconciler::progress, keys, inspector, candidates);
        DeployStatus status = new DeployStatus(reconciler::progress, documents, keys, inspector);
        // A command's request waits for peers, so the peers' requests have their own threads.
        register(
                HttpHandler.class,
                new PeerPages(services, reconciler::progress, store, jars, inspector, candidates, pool("peers", 2)),
                PeerPages.PROPERTIES);
        register(BindableService.class, new DeployService(services, requests, pool("commands", 2)), Map.of());
        register(StatusSource.class, status, Map.of());
        FirstInstallation first = new FirstInstallation(store, cluster, installation, keys, config.deploy$_$optional());
        register(DeployedProviders.class, first, Map.of());
        return new DeployLoop(
                services, reconciler, documents, cluster, status, new JarRetention(store, cluster, candidates), first);
    }

    private <S> void register(Class<S> type, S service, Map<String, Object> properties) {
        registrations.add(context.registerService(type, service, FrameworkUtil.asDictionary(properties)));
    }

    private Executor pool(String name, int threads) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads, threads, 10, TimeUnit.SECONDS, new ArrayBlockingQueue<>(QUEUED_MAX), work -> {
                    Thread made = new Thread(work, "quoin-deploy-" + name);
                    made.setDaemon(true);
                    return made;
                });
        pool.allowCoreThreadTimeOut(true);
        pools.add(pool);
        return pool;
    }
}
