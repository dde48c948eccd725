package dev.quoin.discovery;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import dev.quoin.api.discovery.DiscoveryException;
import dev.quoin.api.discovery.DiscoverySettings;
import dev.quoin.client.Client;
import dev.quoin.client.ClientBuilder;
import dev.quoin.client.ClientTls;
import dev.quoin.client.Keys;
import dev.quoin.client.Watch;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The keys under {@code /_etcd/registry/<token>} of a v3 cluster. */
final class V3Registry implements Registry {
    private static final long WATCH_SECONDS_MAX = 10;

    private final Client client;
    private final String sizeKey;
    private final ByteString members;

    private V3Registry(Client client, String token) {
        this.client = client;
        String directory = ("/_etcd/registry/" + token + "/").replaceAll("/+", "/");
        sizeKey = directory + "_config/size";
        members = Keys.of(directory + "members/");
    }

    static V3Registry open(DiscoverySettings settings) throws DiscoveryException {
        if (settings.get("discovery-token").isEmpty()) {
            throw new DiscoveryException("both --discovery-token and --discovery-endpoints must be set");
        }
        // gRPC raises the time between pings to 10 s.
        ClientBuilder builder = Client.builder()
                .endpoints(settings.get("discovery-endpoints").split("\\s*,\\s*", -1))
                .failoverTimeout(duration(settings, "discovery-dial-timeout", 2_000))
                .requestTimeout(duration(settings, "discovery-request-timeout", 5_000))
                .keepAlive(
                        duration(settings, "discovery-keepalive-time", 2_000),
                        duration(settings, "discovery-keepalive-timeout", 6_000),
                        false);
        String user = settings.get("discovery-user");
        String password = settings.get("discovery-password");
        int colon = password.isEmpty() ? user.indexOf(':') : -1;
        if (colon >= 0) {
            builder.credentials(user.substring(0, colon), user.substring(colon + 1));
        } else if (!user.isEmpty()) {
            builder.credentials(user, password);
        }
        if (!settings.get("discovery-auth-token").isEmpty()) {
            builder.token(settings.get("discovery-auth-token"));
        }
        try {
            secure(builder, settings);
            return new V3Registry(builder.build(), settings.get("discovery-token"));
        } catch (IOException | IllegalArgumentException e) {
            throw new DiscoveryException("discovery: " + e.getMessage(), e);
        }
    }

    private static void secure(ClientBuilder builder, DiscoverySettings settings) throws IOException {
        Path ca = file(settings, "discovery-cacert");
        Path cert = file(settings, "discovery-cert");
        Path key = file(settings, "discovery-key");
        boolean skipVerify = settings.get("discovery-insecure-skip-tls-verify").equals("true");
        String serverName = settings.get("discovery-server-name");
        if (ca != null
                || !serverName.isEmpty()
                || cert != null
                || key != null
                || skipVerify
                || settings.get("discovery-insecure-transport").equals("false")) {
            ClientTls tls = ClientTls.fromFiles(ca, cert, key, skipVerify);
            builder.tls(serverName.isEmpty() ? tls : tls.withServerName(serverName));
        }
    }

    private static @Nullable Path file(DiscoverySettings settings, String flag) {
        return settings.get(flag).isEmpty() ? null : Path.of(settings.get(flag));
    }

    private static Duration duration(DiscoverySettings settings, String flag, long defaultMillis) {
        return Duration.ofMillis(
                settings.get(flag).isEmpty() ? defaultMillis : Math.max(0, Long.parseLong(settings.get(flag))));
    }

    @Override
    public Optional<String> size() throws IOException, DiscoveryException, InterruptedException {
        return await(client.get(sizeKey)).map(size -> size.getValue().toStringUtf8());
    }

    /** As in etcd, a value that is not {@code name=URL} is no registration. */
    @Override
    public Listing list() throws IOException, DiscoveryException, InterruptedException {
        RangeResponse range = await(client.range(Keys.rangeOfPrefix(members).build()));
        List<Entry> entries = range.getKvsList().stream()
                .sorted(Comparator.comparingLong(KeyValue::getCreateRevision))
                .map(stored -> new Entry(
                        stored.getKey().substring(members.size()).toStringUtf8().strip(),
                        stored.getValue().toStringUtf8().strip()))
                .filter(entry -> entry.urls().contains("="))
                .toList();
        return new Listing(entries, range.getHeader().getRevision());
    }

    @Override
    public boolean register(Entry entry) throws IOException, DiscoveryException, InterruptedException {
        await(client.put(members.toStringUtf8() + entry.id(), entry.urls()));
        return true;
    }

    @Override
    public void awaitChange(Listing since) throws InterruptedException {
        Semaphore changed = new Semaphore(0);
        WatchCreateRequest request = Keys.watchOfPrefix(members)
                .setStartRevision(since.position() + 1)
                .build();
        Watch watch = client.watch(request, response -> changed.release(response.getEventsCount()));
        try {
            boolean unused = changed.tryAcquire(WATCH_SECONDS_MAX, TimeUnit.SECONDS);
        } finally {
            watch.close();
        }
    }

    @CanIgnoreReturnValue
    private static <T> T await(CompletableFuture<T> call) throws IOException, DiscoveryException, InterruptedException {
        try {
            return call.get();
        } catch (ExecutionException e) {
            Status status = Status.fromThrowable(e);
            if (status.getCode() == Status.Code.INVALID_ARGUMENT || status.getCode() == Status.Code.PERMISSION_DENIED) {
                throw new DiscoveryException(
                        "discovery: " + status.getDescription() + "; check --discovery-user and --discovery-password",
                        e);
            }
            throw new IOException(
                    status.getDescription() + (status.getCause() == null ? "" : ": " + status.getCause()), e);
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
