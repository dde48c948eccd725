package dev.quoin.operator;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import dev.quoin.operator.backup.BackupReconciler;
import dev.quoin.operator.backup.EtcdBackup;
import dev.quoin.operator.cluster.ClusterReconciler;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.restore.EtcdRestore;
import dev.quoin.operator.restore.RestoreReconciler;
import dev.quoin.operator.restore.Rollback;
import dev.quoin.operator.runtime.Events;
import dev.quoin.operator.runtime.Metrics;
import dev.quoin.operator.runtime.OperatorPod;
import dev.quoin.operator.runtime.Scope;
import dev.quoin.operator.storage.Stores;
import dev.quoin.operator.storage.WorkDirectory;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderCallbacks;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.api.config.LeaderElectionConfiguration;
import io.javaoperatorsdk.operator.api.config.LeaderElectionConfigurationBuilder;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Wires the reconcilers to the Java Operator SDK. They run only while this process holds the Lease. */
final class EtcdOperator {
    private static final int CONCURRENT_RECONCILES_MAX = 16;
    private static final int CRD_CHECK_SECONDS = 30;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final KubernetesClient kubernetes;
    private final Flags flags;
    private final Scope scope;
    private final Events events;
    private final OperatorPod self;
    private final Metrics metrics = new Metrics();

    EtcdOperator(KubernetesClient kubernetes, Flags flags, Scope scope) {
        this.kubernetes = kubernetes;
        this.flags = flags;
        this.scope = scope;
        this.events = new Events(kubernetes, scope.podName());
        this.self = new OperatorPod(
                kubernetes,
                scope,
                flags.backups().restoreImage(),
                flags.backups().restoreAddress());
    }

    void start() throws IOException {
        Operator operator = new Operator(settings -> settings.withKubernetesClient(kubernetes)
                .withConcurrentReconciliationThreads(CONCURRENT_RECONCILES_MAX)
                .withReconciliationTerminationTimeout(STOP_TIMEOUT)
                .withLeaderElectionConfiguration(election()));
        AtomicBoolean started = new AtomicBoolean();
        // A standby is ready too: a rolling update of the Deployment would otherwise wait forever.
        StatusServer.start(
                flags.socketAddress(),
                metrics,
                () -> started.get() && operator.getRuntimeInfo().allEventSourcesAreHealthy());
        registerReconcilers(operator);
        registerBackups(operator, flags.backups());
        operator.start();
        Runtime.getRuntime().addShutdownHook(new Thread(operator::stop, "stop"));
        started.set(true);
        checkCrds();
    }

    /** The first check leaves the API server time to publish the CRDs that this process has installed. */
    private void checkCrds() {
        CrdCheck check = new CrdCheck(
                kubernetes, scope.namespace(), metrics, text -> events.warning(lease(), "OutdatedCRDs", text));
        var unused = Executors.newSingleThreadScheduledExecutor(new ThreadFactoryBuilder()
                        .setNameFormat("crd-check")
                        .setDaemon(true)
                        .build())
                .scheduleWithFixedDelay(
                        () -> check.run(Instant.now()),
                        flags.createCrd() ? CRD_CHECK_SECONDS : 0,
                        CRD_CHECK_SECONDS,
                        TimeUnit.SECONDS);
    }

    private void registerReconcilers(Operator operator) {
        register(
                operator,
                EtcdCluster.class,
                new ClusterReconciler(kubernetes, self, events, metrics, new Rollback(kubernetes, events)));
    }

    private <R extends HasMetadata> void register(Operator operator, Class<R> type, Reconciler<R> reconciler) {
        if (flags.createCrd()) {
            Crds.install(kubernetes, type);
        } else {
            Crds.require(kubernetes, type, scope.namespace());
        }
        operator.register(reconciler, settings -> {
            if (scope.clusterWide()) {
                settings.watchingAllNamespaces();
            } else {
                settings.settingNamespace(scope.namespace());
            }
        });
    }

    private void registerBackups(Operator operator, Flags.Backups settings) {
        Stores stores = new Stores(kubernetes, settings.directory(), settings.ambientCredentials());
        WorkDirectory work = new WorkDirectory(Path.of(
                System.getProperty("java.io.tmpdir"), "etcd-operator-" + scope.namespace() + "-" + scope.podName()));
        InstantSource clock = InstantSource.system();
        register(operator, EtcdBackup.class, new BackupReconciler(kubernetes, scope, metrics, stores, work, clock));
        register(
                operator,
                EtcdRestore.class,
                new RestoreReconciler(kubernetes, scope, metrics, stores, work, self, clock));
    }

    /** What the events about the operator itself refer to. */
    private Lease lease() {
        return new LeaseBuilder()
                .withNewMetadata()
                .withName(Scope.LEASE)
                .withNamespace(scope.namespace())
                .endMetadata()
                .build();
    }

    private LeaderElectionConfiguration election() {
        Metrics.Family leader = metrics.gauge("etcd_operator_leader", "Whether this process holds the Lease");
        leader.set(0);
        Runnable elected = () -> {
            leader.set(1);
            events.normal(lease(), "LeaderElection", scope.podName() + " became leader");
        };
        return LeaderElectionConfigurationBuilder.aLeaderElectionConfiguration(Scope.LEASE)
                .withLeaseNamespace(scope.namespace())
                .withIdentity(scope.podName())
                .withLeaderCallbacks(new LeaderCallbacks(elected, () -> leader.set(0), identity -> {}))
                .build();
    }
}
