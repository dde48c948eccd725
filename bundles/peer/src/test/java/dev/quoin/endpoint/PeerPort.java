package dev.quoin.endpoint;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.api.peertls.PeerTlsPolicy;
import dev.quoin.calls.CallScope;
import dev.quoin.calls.ReadinessGate;
import dev.quoin.calls.ServiceTable;
import dev.quoin.common.netty.Gate;
import dev.quoin.endpoint.grpc.Metering;
import dev.quoin.endpoint.http.PathTable;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;

/** The real listener for other members, on the loopback, for tests of what it serves. */
public final class PeerPort implements AutoCloseable {
    private final Endpoint endpoint;
    private final Gate gate;
    private final OutgoingTls tls;

    private PeerPort(Endpoint endpoint, Gate gate, OutgoingTls tls) {
        this.tls = tls;
        this.endpoint = endpoint;
        this.gate = gate;
    }

    /** Listens by these flags, and serves the handler below {@code /raft}. */
    public static PeerPort open(HttpHandler handler, Map<String, Object> flags) {
        PathTable paths = new PathTable(new ReadinessGate(() -> null, () -> null));
        paths.add(handler, new CallScope(), List.of("/raft", "/raft/"), Set.of("peer"));
        Metering metering = new Metering();
        try {
            Gate gate = new Gate();
            OutgoingTls tls = new OutgoingTls();
            tls.configure(config(flags));
            ServiceTable services = new ServiceTable(new ReadinessGate(() -> null, () -> null), metering::register);
            return new PeerPort(
                    Endpoint.open(
                            EndpointSettings.read(config(flags)),
                            new ListenerContext(
                                    paths,
                                    services,
                                    metering,
                                    gate,
                                    tls.protection(),
                                    new KeptSockets(),
                                    MemoryBudget.PROCESS)),
                    gate,
                    tls);
        } catch (EndpointException e) {
            throw new IllegalStateException(e);
        }
    }

    public int port() {
        return ((InetSocketAddress) endpoint.httpAddresses().get(0)).getPort();
    }

    /** Closes what the others open to it. */
    public void isolate() {
        gate.cut();
    }

    public void heal() {
        gate.open();
    }

    @Override
    public void close() {
        endpoint.close();
        tls.protection().close();
    }

    /** TLS towards other members, which shares its state with this listener. */
    public PeerTlsPolicy outgoing() {
        return tls;
    }

    /** TLS towards other members by the same flags. */
    public static PeerTlsPolicy tls(Map<String, Object> flags) {
        OutgoingTls tls = new OutgoingTls();
        tls.configure(config(flags));
        return tls;
    }

    /** The same TLS, but {@code beforeEngine} gets the port before each engine is made. */
    public static PeerTlsPolicy observed(PeerTlsPolicy tls, IntConsumer beforeEngine) {
        return (PeerTlsPolicy) Proxy.newProxyInstance(
                PeerTlsPolicy.class.getClassLoader(),
                new Class<?>[] {PeerTlsPolicy.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals("engine")) {
                        beforeEngine.accept((Integer) arguments[1]);
                    }
                    return method.invoke(tls, arguments);
                });
    }

    private static EndpointConfig config(Map<String, Object> flags) {
        return (EndpointConfig) Proxy.newProxyInstance(
                EndpointConfig.class.getClassLoader(), new Class<?>[] {EndpointConfig.class}, (proxy, method, none) -> {
                    String flag = method.getName().replace("$_$", "-");
                    Object value = flags.get(flag);
                    if (value != null) {
                        boolean list = method.getReturnType().isArray() && value instanceof String;
                        return list ? new String[] {(String) value} : value;
                    }
                    return switch (flag) {
                        case "listen-client-urls" -> new String[0];
                        case "listen-peer-urls" -> new String[] {"http://127.0.0.1:0"};
                        default -> method.getDefaultValue();
                    };
                });
    }
}
