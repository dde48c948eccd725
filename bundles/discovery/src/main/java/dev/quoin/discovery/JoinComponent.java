package dev.quoin.discovery;

import dev.quoin.api.discovery.DiscoveryException;
import dev.quoin.api.join.JoinSettings;
import dev.quoin.api.join.Joining;
import dev.quoin.discovery.join.Addition;
import dev.quoin.discovery.join.ClientCalls;
import dev.quoin.discovery.join.ClusterCalls;
import dev.quoin.discovery.join.HostCalls;
import dev.quoin.discovery.join.Promotion;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;

/** Provides {@link Joining}. Each request runs on a thread of its own, which ends when its future is cancelled. */
@Component
public final class JoinComponent implements Joining {
    private final Queries queries = new Queries();

    @Reference(target = "(quoin.role=" + TRANSPORT + ")", cardinality = ReferenceCardinality.OPTIONAL)
    private volatile @Nullable BiFunction<List<String>, byte[], CompletableFuture<byte[]>> hostTransport;

    @Override
    public CompletableFuture<String> add(JoinSettings settings, String name, List<String> peerUrls, PeerCheck peers) {
        return queries.run(() -> {
            try (ClusterCalls calls = calls(settings)) {
                return new Addition(calls, settings, name, peerUrls).run(peers);
            }
        });
    }

    @Override
    public CompletableFuture<Void> promote(JoinSettings settings, long memberId, List<String> preferred) {
        CompletableFuture<Long> query = queries.run(() -> {
            try (ClusterCalls calls = calls(settings)) {
                Promotion.ask(
                        calls,
                        Stream.concat(preferred.stream(), settings.endpoints().stream())
                                .distinct()
                                .toList(),
                        memberId);
                return memberId;
            }
        });
        CompletableFuture<Void> done = query.thenAccept(id -> {});
        var unused = done.whenComplete((none, failure) -> query.cancel(true));
        return done;
    }

    private ClusterCalls calls(JoinSettings settings) throws DiscoveryException {
        var host = hostTransport;
        return host == null || ClientCalls.hasOwnSecurity(settings) ? ClientCalls.of(settings) : new HostCalls(host);
    }

    @Deactivate
    void stop() {
        queries.close();
    }
}
