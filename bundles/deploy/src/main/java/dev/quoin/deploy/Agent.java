package dev.quoin.deploy;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.api.server.Member;
import dev.quoin.api.status.StatusSource;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Inspection;
import dev.quoin.deploy.format.Progress;
import dev.quoin.deploy.local.Configurations;
import dev.quoin.deploy.local.FrameworkInstallation;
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
import dev.quoin.deploy.rollout.LocalState;
import dev.quoin.deploy.rollout.Reconciler;
import dev.quoin.deploy.rollout.StateStore;
import io.grpc.BindableService;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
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

/**
 * Connects this bundle's parts, and runs the {@link Reconciler} on a thread of its own.
 *
 * <p>An idle member reads the keys locally twice a second, and asks its peers every ten seconds.
 */
final class Agent {
    private static final Logger LOG = LoggerFactory.getLogger(Agent.class);
    private static final long STARTING_MILLIS = 20;
    private static final long ROLLING_MILLIS = 200;
    private static final long IDLE_MILLIS = 500;
    private static final long STOP_MILLIS_MAX = 5_000;
    private static final Duration UPKEEP_INTERVAL = Duration.ofSeconds(5);
    private static final int QUEUED_MAX = 16;

    private record Parts(
            StateStore store,
            MemberCluster cluster,
            Documents documents,
            Reconciler reconciler,
            Inspector inspector,
            Candidates candidates,
            DeployStatus status) {}

    private final BundleContext context;
    private final Services services;
    private final DeployConfig config;
    private final Configurations configurations;
    private final PublicKeys keys;
    private final GateRegistration gate;
    private final Thread thread = new Thread(this::run, "quoin-deploy");
    private final List<ServiceRegistration<?>> registrations = new CopyOnWriteArrayList<>();
    private final List<ExecutorService> pools = new CopyOnWriteArrayList<>();
    private volatile boolean configured;
    private long nextUpkeep = System.nanoTime();
    private long stockedSerial;

    Agent(BundleContext context, ConfigurationAdmin admin, Services services, DeployConfig config) {
        this.context = context;
        this.services = services;
        this.config = config;
        configurations = new Configurations(admin, context, services);
        keys = new PublicKeys(
                Stream.of(String.join(",", config.deploy$_$public$_$keys()).split(",", -1))
                        .map(String::strip)
                        .filter(source -> !source.isEmpty())
                        .toList());
        gate = new GateRegistration(context);
    }

    void start() {
        if (!keys.sources().isEmpty()) {
            // The member opens its store only after the configurations are back, since its engine may need one.
            register(
                    BooleanSupplier.class,
                    () -> configured,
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
            Parts parts = open();
            pool("review", 1).execute(() -> review(parts.reconciler()));
            while (!services.isStopping()) {
                services.pause(step(parts));
            }
        } catch (CancellationException stopped) {
            LOG.debug("stopped following deployments");
        }
    }

    private void review(Reconciler reconciler) {
        while (!services.isStopping()) {
            try {
                services.pause(IDLE_MILLIS);
                reconciler.reviewChange();
            } catch (DeployException | IOException | RuntimeException e) {
                LOG.debug("cannot tell whether the change in progress is still wanted: {}", e.toString());
            }
        }
    }

    /** Tries until the member's own copy can be read. The member replicates meanwhile. */
    private Parts open() {
        while (true) {
            try {
                return connect();
            } catch (DeployException | RuntimeException e) {
                services.requireRunning();
                if (!configured) {
                    LOG.error("cannot follow deployments", e);
                }
                gate.set("the member cannot follow deployments: " + e.getMessage(), List.of(), false);
            } finally {
                configured = true;
            }
            services.pause(IDLE_MILLIS);
        }
    }

    private Parts connect() throws DeployException {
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
        FrameworkInstallation installation = new FrameworkInstallation(context, services, jars, configurations, gate);
        Documents documents = new Documents(store, cluster, keys);
        Reconciler reconciler = new Reconciler(
                store,
                cluster,
                installation,
                documents,
                () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()),
                config.deploy$_$optional());
        reconciler.start();

        Inspector inspector = new Inspector(services, installation, configurations, store);
        Candidates candidates = new Candidates(cluster, documents, keys, inspector, pool("check", 1));
        CommandRequests requests =
                new CommandRequests(cluster, documents, reconciler::progress, keys, inspector, candidates);
        DeployStatus status = new DeployStatus(reconciler::progress);
        // A command's request waits for peers, so the peers' requests have their own threads.
        register(
                HttpHandler.class,
                new PeerPages(services, reconciler::progress, store, jars, inspector, candidates, pool("peers", 2)),
                PeerPages.PROPERTIES);
        register(BindableService.class, new DeployService(services, requests, pool("commands", 2)), Map.of());
        register(StatusSource.class, status, Map.of());
        return new Parts(store, cluster, documents, reconciler, inspector, candidates, status);
    }

    /** Makes one step, and returns the milliseconds until the next. */
    private long step(Parts parts) {
        try {
            boolean more = parts.reconciler().tick();
            if (!more && System.nanoTime() - nextUpkeep >= 0) {
                nextUpkeep = System.nanoTime() + UPKEEP_INTERVAL.toNanos();
                upkeep(parts);
            }
            parts.status().setError("");
            boolean idle = parts.reconciler().isSettled()
                    || parts.reconciler().progress().phase() == Progress.Phase.BLOCKED;
            return more ? 0 : idle ? IDLE_MILLIS : ROLLING_MILLIS;
        } catch (IOException | RuntimeException | LinkageError e) {
            services.requireRunning();
            Member member = services.member.get();
            if (member == null || !member.serving()) {
                return STARTING_MILLIS;
            } else if (parts.status().setError(e.toString())) {
                LOG.warn("a step of the deployment failed, and is repeated", e);
            }
            return IDLE_MILLIS;
        }
    }

    /** Refreshes the status, and keeps exactly the jars that this member or a peer may need. */
    private void upkeep(Parts parts) throws IOException {
        Deployment deployment = parts.documents().current();
        List<String> problems = new ArrayList<>(keys.problems());
        String keyProblem = parts.documents().keyProblem(parts.cluster().view());
        problems.add(keyProblem);
        problems.add(parts.documents().obstacle());
        problems.add(parts.documents().unverified());
        problems.removeIf(String::isEmpty);
        List<String> notes = List.of();
        if (deployment.serial() > 0) {
            Inspection inspection = parts.inspector().inspect();
            problems.addAll(inspection.differences());
            notes = inspection.notes();
        }
        parts.status().inspected(problems, notes);
        LocalState state = parts.store().get();
        // A document that this member cannot verify may need the jars that were restored with it.
        if (!parts.reconciler().isSettled() || !state.joined() || !keyProblem.isEmpty()) {
            return;
        }
        List<Content> kept = Stream.concat(
                        Stream.of(deployment.content(), deployment.previous()), deployment.earlier().stream())
                .toList();
        parts.candidates()
                .deleteUnusedJars(
                        Stream.concat(kept.stream(), Stream.of(state.undo().content()))
                                .toList());
        if (stockedSerial != deployment.serial()) {
            stockedSerial = deployment.serial();
            try {
                // A rollback must find its jars even after all members have been replaced.
                parts.cluster()
                        .fetch(
                                kept.stream()
                                        .flatMap(content -> content.bundles().stream())
                                        .distinct()
                                        .toList(),
                                text -> {});
            } catch (DeployException e) {
                LOG.info("this member cannot supply all jars for a rollback: {}", e.reason());
            }
        }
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
