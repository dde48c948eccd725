package dev.quoin.client;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.grpc.Channel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Settings of a {@link Client}. Building one opens no connection; the first call does. */
public final class ClientBuilder {
    private List<String> endpoints = List.of();
    private List<Channel> channels = List.of();

    @Nullable
    ClientTls tls;

    @Nullable
    String user;

    String password = "";
    Runnable onAuthDisabled = () -> {};

    @Nullable
    String token;

    @Nullable
    Executor executor;

    Map<String, String> proxyVariables = System.getenv();
    Duration failoverTimeout = Duration.ofSeconds(5);
    Duration requestTimeout = Duration.ofSeconds(30);
    Duration keepAliveTime = Duration.ofSeconds(10);
    Duration keepAliveTimeout = Duration.ofSeconds(10);
    boolean keepAliveWithoutCalls;
    Duration monitorTick = Duration.ofMillis(250);
    int maxSendBytes = Integer.MAX_VALUE;
    int maxReceiveBytes = Integer.MAX_VALUE;

    ClientBuilder() {}

    /**
     * The members to dial: {@code http://host:port}, {@code https://host:port}, {@code unix://path}, {@code unixs://path},
     * or {@code host:port}, which uses TLS if {@link #tls} is set.
     */
    @CanIgnoreReturnValue
    public ClientBuilder endpoints(List<String> urls) {
        endpoints = List.copyOf(urls);
        channels = List.of();
        return this;
    }

    @CanIgnoreReturnValue
    public ClientBuilder endpoints(String... urls) {
        return endpoints(List.of(urls));
    }

    /** The same for endpoints that are not strings, such as {@link java.net.URI}s. */
    @CanIgnoreReturnValue
    public ClientBuilder endpoints(Collection<?> urls) {
        return endpoints(urls.stream().map(Object::toString).toList());
    }

    /**
     * Where {@code HTTPS_PROXY} and {@code NO_PROXY} are looked up; as in Go, they also apply to endpoints without TLS. With an
     * empty map all connections are direct. Default: the environment.
     */
    @CanIgnoreReturnValue
    public ClientBuilder proxyVariables(Map<String, String> variables) {
        proxyVariables = Map.copyOf(variables);
        return this;
    }

    /** Channels to use instead of dialled endpoints, one for each member. They remain the caller's to close. */
    @CanIgnoreReturnValue
    public ClientBuilder channels(List<? extends Channel> given) {
        channels = List.copyOf(given);
        endpoints = List.of();
        return this;
    }

    @CanIgnoreReturnValue
    public ClientBuilder tls(ClientTls files) {
        tls = files;
        return this;
    }

    /** Authenticates as this user before the first call, and again whenever the server rejects the token. */
    @CanIgnoreReturnValue
    public ClientBuilder credentials(String name, String secret) {
        user = name;
        password = secret;
        return this;
    }

    /** Runs when the server answers the credentials with "authentication is not enabled". Calls then go on without a token. */
    @CanIgnoreReturnValue
    public ClientBuilder onAuthDisabled(Runnable listener) {
        onAuthDisabled = listener;
        return this;
    }

    /** A token obtained elsewhere, such as a JWT. */
    @CanIgnoreReturnValue
    public ClientBuilder token(String value) {
        token = value;
        return this;
    }

    /** How long a call waits for a connected endpoint and is retried before it fails. Default: 5 s. */
    @CanIgnoreReturnValue
    public ClientBuilder failoverTimeout(Duration timeout) {
        failoverTimeout = timeout;
        return this;
    }

    /** The deadline of the client's typed unary calls; zero for none. Default: 30 s. */
    @CanIgnoreReturnValue
    public ClientBuilder requestTimeout(Duration timeout) {
        requestTimeout = timeout;
        return this;
    }

    /**
     * HTTP/2 pings that detect a hung endpoint. Default: after 10 s of silence, with 10 s to answer, during calls only. A
     * time of zero turns them off, and with them the probes of a client that has several endpoints. gRPC raises
     * any other time to at least 10 s.
     */
    @CanIgnoreReturnValue
    public ClientBuilder keepAlive(Duration time, Duration timeout, boolean withoutCalls) {
        keepAliveTime = time;
        keepAliveTimeout = timeout;
        keepAliveWithoutCalls = withoutCalls;
        return this;
    }

    /** Size limits of one message. Default: none, so that the server's limits apply. */
    @CanIgnoreReturnValue
    public ClientBuilder maxMessageBytes(int send, int receive) {
        maxSendBytes = send;
        maxReceiveBytes = receive;
        return this;
    }

    /**
     * Where callbacks of dialled endpoints run. Default: a pool of up to 4,096 daemon threads, on which they may block. With {@code
     * Runnable::run} they run on the I/O thread and must not block.
     */
    @CanIgnoreReturnValue
    public ClientBuilder executor(Executor callbacks) {
        executor = callbacks;
        return this;
    }

    /**
     * Creates the client.
     *
     * @throws IllegalArgumentException if there is no endpoint, or one is malformed
     */
    public Client build() {
        if (endpoints.isEmpty() && channels.isEmpty()) {
            throw new IllegalArgumentException("etcdclient: no available endpoints");
        }
        List<EndpointAddress> addresses = new ArrayList<>();
        for (String endpoint : endpoints) {
            addresses.add(EndpointAddress.parse(endpoint, tls != null));
        }
        ClientBuilder settings = copy();
        Transport transport = new Transport(settings);
        Map<String, Channel> named = new LinkedHashMap<>();
        try {
            for (int i = 0; i < addresses.size(); i++) {
                if (!named.containsKey(endpoints.get(i))) {
                    named.put(endpoints.get(i), transport.dial(addresses.get(i)));
                }
            }
        } catch (RuntimeException e) {
            transport.close();
            throw e;
        }
        for (Channel channel : channels) {
            named.put("channel-" + named.size(), channel);
        }
        return new Client(settings, transport, named, true);
    }

    ClientBuilder copy() {
        ClientBuilder copy = new ClientBuilder()
                .onAuthDisabled(onAuthDisabled)
                .failoverTimeout(failoverTimeout)
                .requestTimeout(requestTimeout)
                .keepAlive(keepAliveTime, keepAliveTimeout, keepAliveWithoutCalls)
                .maxMessageBytes(maxSendBytes, maxReceiveBytes);
        copy.proxyVariables = proxyVariables;
        copy.monitorTick = monitorTick;
        copy.tls = tls;
        copy.user = user;
        copy.password = password;
        copy.token = token;
        copy.executor = executor;
        return copy;
    }
}
