package dev.quoin.discovery.join;

import com.google.protobuf.Message;
import dev.quoin.api.discovery.DiscoveryException;
import dev.quoin.api.join.JoinSettings;
import dev.quoin.client.Client;
import dev.quoin.client.ClientBuilder;
import dev.quoin.client.ClientTls;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Calls with the TLS files and credentials of the flags. */
public final class ClientCalls implements ClusterCalls {
    private final ClientBuilder builder;
    private final Map<String, Client> clients = new HashMap<>();

    private ClientCalls(ClientBuilder builder) {
        this.builder = builder;
    }

    public static boolean hasOwnSecurity(JoinSettings settings) {
        return hasTlsFiles(settings) || !settings.get("join-user").isEmpty();
    }

    private static boolean hasTlsFiles(JoinSettings settings) {
        return Stream.of("join-cacert", "join-cert", "join-key")
                .anyMatch(flag -> !settings.get(flag).isEmpty());
    }

    public static ClientCalls of(JoinSettings settings) throws DiscoveryException {
        ClientBuilder builder =
                Client.builder().failoverTimeout(CONNECT_TIMEOUT).requestTimeout(CONNECT_TIMEOUT.multipliedBy(2));
        String user = settings.get("join-user");
        String password = settings.get("join-password");
        int colon = password.isEmpty() ? user.indexOf(':') : -1;
        if (colon >= 0) {
            builder.credentials(user.substring(0, colon), user.substring(colon + 1));
        } else if (!user.isEmpty()) {
            builder.credentials(user, password);
        }
        try {
            if (hasTlsFiles(settings)) {
                builder.tls(ClientTls.fromFiles(
                        file(settings, "join-cacert"), file(settings, "join-cert"), file(settings, "join-key"), false));
            }
            return new ClientCalls(builder);
        } catch (IOException e) {
            throw new DiscoveryException(
                    "cannot join the cluster: " + e.getMessage() + "; check --join-cacert, --join-cert and --join-key",
                    e);
        }
    }

    private static @Nullable Path file(JoinSettings settings, String flag) {
        return settings.get(flag).isEmpty() ? null : Path.of(settings.get(flag));
    }

    @Override
    public <Q extends Message, R> R call(String endpoint, MethodDescriptor<Q, R> method, Q request)
            throws InterruptedException {
        try {
            return clients.computeIfAbsent(
                            endpoint, url -> builder.endpoints(url).build())
                    .call(method, request)
                    .get();
        } catch (IllegalArgumentException e) {
            throw Status.INVALID_ARGUMENT.withDescription(e.getMessage()).asRuntimeException();
        } catch (ExecutionException e) {
            throw Status.fromThrowable(e).asRuntimeException();
        }
    }

    @Override
    public void close() {
        clients.values().forEach(Client::close);
    }
}
