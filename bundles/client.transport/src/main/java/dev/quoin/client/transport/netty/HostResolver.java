package dev.quoin.client.transport.netty;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Looks up one host. gRPC's own resolver refuses names that {@link URI} does not know, such as {@code shop_etcd_1}. */
final class HostResolver extends NameResolver {
    private final String host;
    private final int port;
    private final String authority;
    private final int first;
    private final Executor blocking;
    private final AtomicBoolean resolving = new AtomicBoolean();
    private volatile @Nullable Listener2 listener;

    private HostResolver(String host, int port, String authority, int first, Executor blocking) {
        this.host = host;
        this.port = port;
        this.authority = authority;
        this.first = first;
        this.blocking = blocking;
    }

    /** {@code authority} names the server, which differs from the host where that is a proxy. */
    static NameResolver.Factory of(String host, int port, String authority, int first, Executor blocking) {
        return new NameResolver.Factory() {
            @Override
            public NameResolver newNameResolver(URI target, Args args) {
                return new HostResolver(host, port, authority, first, blocking);
            }

            @Override
            public String getDefaultScheme() {
                return "etcd";
            }
        };
    }

    @Override
    public String getServiceAuthority() {
        return authority;
    }

    @Override
    public void start(Listener2 results) {
        listener = results;
        refresh();
    }

    @Override
    public void refresh() {
        if (resolving.compareAndSet(false, true)) {
            blocking.execute(() -> {
                StatusOr<List<EquivalentAddressGroup>> addresses = lookUp();
                resolving.set(false);
                Listener2 results = listener;
                if (results != null) {
                    results.onResult(ResolutionResult.newBuilder()
                            .setAddressesOrError(addresses)
                            .build());
                }
            });
        }
    }

    private StatusOr<List<EquivalentAddressGroup>> lookUp() {
        try {
            List<InetAddress> addresses = Arrays.asList(InetAddress.getAllByName(host));
            Collections.rotate(addresses, -first);
            return StatusOr.fromValue(addresses.stream()
                    .map(address -> new EquivalentAddressGroup(new InetSocketAddress(address, port)))
                    .toList());
        } catch (UnknownHostException e) {
            // Without the cause, whose stack trace gRPC would log.
            return StatusOr.fromStatus(Status.UNAVAILABLE.withDescription("lookup " + host + ": no such host"));
        }
    }

    @Override
    public void shutdown() {
        listener = null;
    }
}
