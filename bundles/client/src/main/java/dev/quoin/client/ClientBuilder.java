package dev.quoin.client;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import dev.quoin.client.connection.Connection;
import dev.quoin.client.connection.Settings;
import dev.quoin.client.transport.ChannelSettings;
import dev.quoin.common.token.TokenFile;
import io.grpc.Channel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Configures and creates a {@link Client}. The client connects on its first call, not when it is built. A builder is
 * not thread-safe.
 */
public final class ClientBuilder {
    private List<String> endpoints = List.of();
    private List<Channel> channels = List.of();
    private ByteString namespace = ByteString.EMPTY;
    final Settings settings = new Settings(() -> forChannel(ClientTls.system()));

    ClientBuilder() {}

    private static ChannelSettings.Tls forChannel(ClientTls tls) {
        return new ChannelSettings.Tls(tls.sslContext(), tls.serverName().orElse(null));
    }

    /**
     * Sets the members to connect to: {@code http://host:port}, {@code https://host:port}, {@code unix://path}, {@code unixs://path},
     * or {@code host:port}, which uses TLS if {@link #tls(ClientTls)} is set.
     */
    @CanIgnoreReturnValue
    public ClientBuilder endpoints(List<String> urls) {
        endpoints = List.copyOf(urls);
        channels = List.of();
        return this;
    }

    /** Sets the members to connect to, in the forms that {@link #endpoints(List)} accepts. */
    @CanIgnoreReturnValue
    public ClientBuilder endpoints(String... urls) {
        return endpoints(List.of(urls));
    }

    /** Sets the members to connect to from objects whose string form is an endpoint, such as {@link java.net.URI}. */
    @CanIgnoreReturnValue
    public ClientBuilder endpoints(Collection<?> urls) {
        return endpoints(urls.stream().map(Object::toString).toList());
    }

    /**
     * Sets the variables in which {@code HTTPS_PROXY} and {@code NO_PROXY} are looked up. As in Go, they also apply to
     * endpoints without TLS. With an empty map all connections are direct. The default is the process environment.
     */
    @CanIgnoreReturnValue
    public ClientBuilder proxyVariables(Map<String, String> variables) {
        settings.proxyVariables = Map.copyOf(variables);
        return this;
    }

    /** Uses existing channels, one for each member, instead of endpoints. The client does not close them. */
    @CanIgnoreReturnValue
    public ClientBuilder channels(List<? extends Channel> given) {
        channels = List.copyOf(given);
        endpoints = List.of();
        return this;
    }

    /**
     * Sets the trusted authorities and the client certificate for TLS connections. Endpoints without a scheme then use
     * TLS too.
     */
    @CanIgnoreReturnValue
    public ClientBuilder tls(ClientTls files) {
        // Null means that there are no TLS settings.
        settings.secureByDefault = files != null;
        settings.tls = () -> forChannel(files == null ? ClientTls.system() : files);
        return this;
    }

    /** Authenticates as this user before the first call, and again whenever the server rejects the token. */
    @CanIgnoreReturnValue
    public ClientBuilder credentials(String name, String secret) {
        settings.user = name;
        settings.password = secret;
        return this;
    }

    /**
     * Sets a callback that runs when a login finds that authentication is disabled. Calls then continue without a
     * token.
     */
    @CanIgnoreReturnValue
    public ClientBuilder onAuthDisabled(Runnable listener) {
        settings.onAuthDisabled = listener;
        return this;
    }

    /** Authenticates calls with a token that was obtained elsewhere, such as a JWT. */
    @CanIgnoreReturnValue
    public ClientBuilder token(String value) {
        settings.token = value;
        return this;
    }

    /**
     * Authenticates calls with tokens that expire, such as those of an OpenID Connect issuer. The client asks the supplier
     * before its first call, and again when the server rejects the token, at most once a second. Watches, leases and locks
     * continue with the new token. This takes precedence over {@link #credentials} and {@link #token}.
     *
     * @param tokens a thread-safe supplier, which may block for up to the {@linkplain #requestTimeout request timeout}. While
     *     it keeps throwing, calls fail with {@code UNAUTHENTICATED}.
     */
    @CanIgnoreReturnValue
    public ClientBuilder tokenSupplier(Supplier<String> tokens) {
        settings.tokenSupplier = tokens;
        return this;
    }

    /** Sets a {@linkplain #tokenSupplier token supplier} that reads a file, which another program keeps up to date. */
    @CanIgnoreReturnValue
    public ClientBuilder tokenFile(Path file) {
        return tokenSupplier(() -> {
            try {
                return TokenFile.read(file);
            } catch (IOException e) {
                throw new UncheckedIOException(e.getMessage(), e);
            }
        });
    }

    /**
     * Sets how long a call may wait for a connected endpoint and be retried before it fails. The default is 5 seconds.
     */
    @CanIgnoreReturnValue
    public ClientBuilder failoverTimeout(Duration timeout) {
        settings.failoverTimeout = timeout;
        return this;
    }

    /**
     * Sets the deadline of unary calls such as {@link Client#range}, or none if it is zero. It does not apply to stubs
     * that use {@link Client#channel()}. The default is 30 seconds.
     */
    @CanIgnoreReturnValue
    public ClientBuilder requestTimeout(Duration timeout) {
        settings.requestTimeout = timeout;
        return this;
    }

    /**
     * Configures the HTTP/2 pings that detect an unresponsive endpoint.
     *
     * @param time the idle time before a ping, which is 10 seconds by default; gRPC raises shorter times to that. Zero
     *     disables pings, and also the probes that find a stalled member.
     * @param timeout how long to wait for the answer to a ping, which is 10 seconds by default
     * @param withoutCalls whether to ping even while no call is in progress, which is false by default
     */
    @CanIgnoreReturnValue
    public ClientBuilder keepAlive(Duration time, Duration timeout, boolean withoutCalls) {
        settings.keepAliveTime = time;
        settings.keepAliveTimeout = timeout;
        settings.keepAliveWithoutCalls = withoutCalls;
        return this;
    }

    /** Limits the size of each sent and received message, in bytes. By default only the server's limits apply. */
    @CanIgnoreReturnValue
    public ClientBuilder maxMessageBytes(int send, int receive) {
        settings.maxSendBytes = send;
        settings.maxReceiveBytes = receive;
        return this;
    }

    /**
     * Sets the executor that runs the callbacks of connections that the client opens itself. The default is a pool of
     * up to 4,096 daemon threads, on which callbacks may block. With {@code Runnable::run}, or another executor that
     * uses its caller's thread, they can run on the I/O thread and must not block. Leases, locks and caches keep working while
     * the executor is busy.
     */
    @CanIgnoreReturnValue
    public ClientBuilder executor(Executor callbacks) {
        settings.executor = callbacks;
        return this;
    }

    /**
     * Confines the client to the keys with a prefix, as {@link Client#namespace(String)} does for a view.
     */
    @CanIgnoreReturnValue
    public ClientBuilder namespace(String prefix) {
        namespace = Keys.of(prefix);
        return this;
    }

    /**
     * Creates the client, which the caller must close.
     *
     * @throws IllegalArgumentException if there is no endpoint, or one is malformed
     */
    public Client build() {
        if (endpoints.isEmpty() && channels.isEmpty()) {
            throw new IllegalArgumentException("etcdclient: no available endpoints");
        }
        Settings copy = settings.copy();
        return new Client(
                channels.isEmpty() ? Connection.dial(copy, endpoints) : Connection.over(copy, channels), namespace);
    }
}
