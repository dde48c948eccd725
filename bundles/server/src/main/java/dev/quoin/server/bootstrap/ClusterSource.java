package dev.quoin.server.bootstrap;

import static java.util.Objects.requireNonNull;

import dev.quoin.api.discovery.Discovery;
import dev.quoin.api.discovery.DiscoveryException;
import dev.quoin.api.discovery.DiscoverySettings;
import dev.quoin.api.providers.DeployedProviders;
import dev.quoin.server.config.DiscoverySource;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MemberIds;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Where a new member's list of members comes from: {@code --initial-cluster}, DNS, a discovery service or {@code --join}. */
final class ClusterSource {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterSource.class);
    /** The discovery bundle may start after this one. */
    private static final long SERVICE_WAIT_MILLIS = 30_000;

    private static final long RESOLVE_WAIT_MILLIS = 30_000;
    private static final long RESOLVE_RETRY_MILLIS = 1000;

    private final MemberOptions options;
    private final DiscoverySource source;
    private final DiscoverySettings settings;
    private final StartWaits waits;

    ClusterSource(MemberOptions options, DiscoverySource source, BooleanSupplier closing) {
        this.options = options;
        this.source = source;
        waits = new StartWaits(source, closing);
        settings = source.settings();
    }

    /** @param register false for a member that has registered before */
    InitialCluster initialCluster(boolean register) throws BootException {
        String token = settings.clusterToken(options.initialClusterToken());
        long id = MemberIds.initial(options.advertisePeerUrls(), token);
        String members = register && settings.usesService()
                ? waits.await(service().join(settings, id, options.name(), options.advertisePeerUrls()))
                : members();
        awaitOwnNames(members);
        return InitialCluster.of(options.name(), members, options.advertisePeerUrls(), token);
    }

    InitialCluster joining() throws BootException {
        if (settings.usesService()) {
            throw new BootException("a discovery service only bootstraps new clusters; with"
                    + " --initial-cluster-state=existing use --initial-cluster or --discovery-srv");
        }
        return InitialCluster.joining(options.name(), members(), options.advertisePeerUrls());
    }

    /** Returns whether the member has {@code --join}, and so never founds a cluster. */
    boolean joinsByItself() {
        return source.joinSettings().isSet();
    }

    /** Adds this member to the cluster of {@code --join}, and returns that cluster as its peer URLs describe it. */
    RemoteCluster addSelf(ClusterLookup lookup) throws BootException {
        waits.awaitPorts();
        AtomicReference<RemoteCluster> found = new AtomicReference<>();
        var unused = waits.await(service(source::joining, "--join")
                .add(source.joinSettings(), options.name(), options.advertisePeerUrls(), members -> {
                    try {
                        found.set(lookup.join(
                                InitialCluster.joining(options.name(), members, options.advertisePeerUrls()),
                                options.requestedRelease()));
                    } catch (BootException e) {
                        throw new DiscoveryException(String.valueOf(e.getMessage()), e);
                    }
                }));
        return requireNonNull(found.get());
    }

    /** Returns whether the cluster that this member joins has deployed providers that it lacks. */
    boolean lacksProviders(RemoteCluster cluster) throws BootException {
        DeployedProviders deployed = source.deployedProviders();
        if (deployed == null) {
            return false;
        }
        Map<Long, List<String>> others = cluster.members().stream()
                .filter(member -> member.started() && !SameUrls.same(member.peerUrls(), options.advertisePeerUrls()))
                .collect(Collectors.toMap(ClusterMember::id, ClusterMember::peerUrls));
        return waits.await(deployed.areMissing(cluster.id(), others));
    }

    /** Warns that the flags of a discovery service have no effect on a member with a log. */
    void warnIfIgnored() {
        if (settings.usesService()) {
            LOG.atWarn()
                    .addKeyValue("wal-dir", options.directory().wal())
                    .log("discovery token is ignored since cluster already initialized; valid logs are found");
        }
    }

    /** A container can start before its name is in DNS. */
    private void awaitOwnNames(String members) throws BootException {
        List<String> own =
                members.isEmpty() ? List.of() : InitialCluster.parse(members).getOrDefault(options.name(), List.of());
        long begun = System.nanoTime();
        while (System.nanoTime() - begun < TimeUnit.MILLISECONDS.toNanos(RESOLVE_WAIT_MILLIS)) {
            Optional<String> url = SameUrls.unresolved(own, options.advertisePeerUrls());
            if (url.isEmpty()) {
                return;
            }
            LOG.atWarn()
                    .addKeyValue("url", url.get())
                    .addKeyValue("retry-interval", "1s")
                    .log("failed to resolve URL Host");
            waits.pause(RESOLVE_RETRY_MILLIS);
        }
    }

    private String members() throws BootException {
        return settings.usesService() || settings.usesDns()
                ? waits.await(service().members(settings, options.name(), options.advertisePeerUrls()))
                : options.initialCluster();
    }

    private Discovery service() throws BootException {
        return service(source::service, "discovery");
    }

    private <T> T service(Supplier<@Nullable T> bound, String use) throws BootException {
        for (long waited = 0; waited < SERVICE_WAIT_MILLIS; waited += StartWaits.POLL_MILLIS) {
            T service = bound.get();
            if (service != null) {
                return service;
            }
            waits.pause(StartWaits.POLL_MILLIS);
        }
        throw new BootException(use + " is configured but not installed; install the feature \"discovery\"");
    }
}
