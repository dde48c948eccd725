package dev.quoin.discovery;

import dev.quoin.api.discovery.Discovery;
import dev.quoin.api.discovery.DiscoveryException;
import dev.quoin.api.discovery.DiscoverySettings;
import dev.quoin.api.discovery.SrvRecord;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;

/** Provides {@link Discovery}. Each query runs on a thread of its own, which ends when its future is cancelled. */
@Component
public final class DiscoveryComponent implements Discovery {
    private final Queries queries = new Queries();
    private final AtomicBoolean usedDns = new AtomicBoolean();

    @Override
    public CompletableFuture<String> join(
            DiscoverySettings settings, long memberId, String name, List<String> peerUrls) {
        if (settings.usesDns()) {
            return members(settings, name, peerUrls);
        }
        return queries.run(() -> {
            try (Registry registry = registry(settings)) {
                return new Rendezvous(registry).join(Long.toHexString(memberId), name, peerUrls);
            }
        });
    }

    @Override
    public CompletableFuture<String> members(DiscoverySettings settings, String name, List<String> peerUrls) {
        return queries.run(() -> {
            if (settings.usesDns()) {
                return dns().members(settings.get("discovery-srv"), settings.get("discovery-srv-name"), name, peerUrls);
            }
            try (Registry registry = registry(settings)) {
                return new Rendezvous(registry).members();
            }
        });
    }

    @Override
    public CompletableFuture<List<SrvRecord>> clientEndpoints(String domain, String serviceName) {
        return queries.run(() -> dns().clientEndpoints(domain, serviceName));
    }

    private static Registry registry(DiscoverySettings settings) throws DiscoveryException {
        return settings.get("discovery").isEmpty()
                ? V3Registry.open(settings)
                : V2Registry.open(settings.get("discovery"), settings.get("discovery-proxy"));
    }

    private SrvDiscovery dns() {
        usedDns.set(true);
        return SrvDiscovery.system();
    }

    @Deactivate
    void stop() {
        queries.close();
        if (usedDns.get()) {
            SrvDiscovery.stopResolver();
        }
    }
}
