package dev.quoin.server;

import com.google.protobuf.Message;
import dev.quoin.api.auth.AuthStores;
import dev.quoin.api.authenticator.Authenticator;
import dev.quoin.api.backend.ActiveBackend;
import dev.quoin.api.backlog.RequestBacklog;
import dev.quoin.api.deploy.DeploymentGate;
import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.api.env.Clock;
import dev.quoin.api.env.Disk;
import dev.quoin.api.filter.RequestFilter;
import dev.quoin.api.log.LogReaders;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.metrics.RelayedMeters;
import dev.quoin.api.mvcc.MvccStores;
import dev.quoin.api.peer.PeerTransports;
import dev.quoin.api.raft.Rafts;
import dev.quoin.api.snapshot.DatabaseImages;
import dev.quoin.api.snapshot.SnapshotFiles;
import dev.quoin.api.storage.Stores;
import dev.quoin.api.trial.CallCounter;
import dev.quoin.api.trial.CallCounters;
import dev.quoin.api.trial.FilterSamples;
import dev.quoin.api.v2store.V2Stores;
import dev.quoin.api.wal.WriteAheadLogs;
import dev.quoin.server.access.filter.ExemptKeys;
import dev.quoin.server.access.filter.FilterChain;
import dev.quoin.server.access.filter.FrameworkBundles;
import dev.quoin.server.access.login.Authenticators;
import dev.quoin.server.concurrent.ThreadExecutors;
import dev.quoin.server.config.BoundBacklog;
import dev.quoin.server.config.DiscoverySource;
import dev.quoin.server.config.LazyService;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.providers.FrameworkProviders;
import dev.quoin.server.providers.ProviderGuard;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/**
 * Active while all services that a member needs are registered. The bundle {@code operations} stops
 * the member by disabling this component, which it finds by the class's name. {@link ProvidersComponent} restarts it when a core service has a better provider.
 */
@Component(service = {DependenciesComponent.class, CallCounters.class, FilterSamples.class})
public final class DependenciesComponent implements CallCounters, FilterSamples {

    private final RelayedMeters meters = new RelayedMeters();
    private final BoundBacklog backlog = new BoundBacklog();
    private final BundleContext context;
    private final FilterChain filters;
    private final Authenticators authenticators;
    private final MemberDependencies dependencies;
    private final ProviderGuard guard;

    @Activate
    public DependenciesComponent(
            BundleContext context,
            @Reference ProvidersComponent providers,
            @Reference Rafts rafts,
            @Reference WriteAheadLogs logs,
            @Reference SnapshotFiles snapshots,
            @Reference DatabaseImages images,
            @Reference ActiveBackend backend,
            @Reference MvccStores keyValues,
            @Reference V2Stores v2stores,
            @Reference Disk disk,
            // The backend calls it. With this reference the member restarts with it, and the status shows it in use.
            @Reference Stores stores,
            @Reference Clock clock,
            @Reference DiscoverySource discovery,
            @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
                    @Nullable
                    PeerTransports peers,
            @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
                    @Nullable
                    AuthStores auth,
            @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
                    @Nullable
                    LogReaders logReaders) {
        this.context = context;
        StartConditions conditions = StartConditions.of(context, providers.all().guard());
        BooleanSupplier started = () -> conditions.isMet(ServiceRoles.BUNDLES_STARTED);
        filters = FilterChain.inFramework(
                new FrameworkBundles(context, RequestFilter.class, started), new ThreadExecutors(), meters);
        FrameworkBundles bundles = new FrameworkBundles(context, Authenticator.class, started);
        authenticators = new Authenticators(new ThreadExecutors(), bundles);
        FrameworkProviders core = providers.all();
        guard = core.guard();
        dependencies = new MemberDependencies(
                core.fence(Rafts.class, rafts),
                core.logs(logs),
                logReaders,
                core.fence(SnapshotFiles.class, snapshots),
                core.fence(DatabaseImages.class, images),
                backend,
                core.fence(MvccStores.class, keyValues),
                core.fence(V2Stores.class, v2stores),
                core.fence(Disk.class, disk),
                clock,
                meters,
                peers == null ? null : core.fence(PeerTransports.class, peers),
                new ThreadExecutors(),
                new Random(),
                auth == null ? null : core.fence(AuthStores.class, auth),
                discovery,
                filters,
                authenticators,
                backlog);
    }

    /** Dynamic, so that starting or stopping the metrics bundle does not restart the member. */
    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindMeters(Meters bound) {
        meters.bind(bound);
    }

    void unbindMeters(Meters bound) {
        meters.unbind(bound);
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindBacklog(ServiceReference<RequestBacklog> bound) {
        backlog.bind(new BoundBacklog.Registered(new LazyService<>(context, bound)));
    }

    void unbindBacklog(ServiceReference<RequestBacklog> bound) {
        backlog.unbind(new BoundBacklog.Registered(new LazyService<>(context, bound)));
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC, updated = "bindFilter")
    void bindFilter(RequestFilter filter, Map<String, Object> properties) {
        filters.put(filter, properties);
    }

    void unbindFilter(Map<String, Object> properties) {
        filters.remove(properties);
    }

    @Reference(
            service = Object.class,
            target = "(" + ExemptKeys.KEYS + "=*)",
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            updated = "bindExemptKeys")
    void bindExemptKeys(Map<String, Object> properties) {
        filters.exemptKeys().put(properties);
    }

    void unbindExemptKeys(Map<String, Object> properties) {
        filters.exemptKeys().remove(properties);
    }

    @Reference(
            service = DeploymentGate.class,
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            updated = "bindDeployment")
    void bindDeployment(Map<String, Object> properties) {
        filters.putDeploymentGate(properties);
    }

    /** What the deployment demands stays in force while the bundle {@code deploy} is updated or stopped. */
    void unbindDeployment(Map<String, Object> properties) {}

    @Deactivate
    void stop() {
        filters.close();
        authenticators.close();
    }

    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            updated = "bindAuthenticator")
    void bindAuthenticator(Authenticator authenticator, Map<String, Object> properties) {
        authenticators.put(authenticator, properties);
    }

    void unbindAuthenticator(Map<String, Object> properties) {
        authenticators.remove(properties);
    }

    @Override
    public List<CallCounter> counters() {
        return Stream.concat(filters.counters().stream(), authenticators.counters().stream())
                .toList();
    }

    @Override
    public CompletableFuture<Optional<String>> check(String method, Message request, String user) {
        return filters.checkSample(method, request, user);
    }

    ProviderGuard guard() {
        return guard;
    }

    MemberDependencies all() {
        return dependencies;
    }
}
