package dev.quoin.endpoint;

import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.api.operations.Absence;
import dev.quoin.api.server.Member;
import dev.quoin.calls.ReadinessGate;
import dev.quoin.calls.ServiceTable;
import dev.quoin.common.netty.Gate;
import dev.quoin.endpoint.grpc.CallMeters;
import dev.quoin.endpoint.grpc.Metering;
import dev.quoin.endpoint.http.PathTable;
import dev.quoin.env.fixture.RecordingMeters;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.util.Map;

/** An open endpoint with its tables. */
final class Running implements AutoCloseable {
    static final int BUDGET_BYTES = 16 << 20;

    volatile Member member;
    volatile Absence absence;
    final ReadinessGate gate = new ReadinessGate(() -> member, () -> absence);
    final MemoryBudget budget;
    final PathTable paths = new PathTable(gate);
    final Metering metering = new Metering();
    final ServiceTable services = new ServiceTable(gate, metering::register);
    final PeerProtection protection = new PeerProtection();
    private final RecordingMeters meters = new RecordingMeters();
    private final Endpoint endpoint;

    /** Settings by flag name; listens for clients alone, on a free port of the loopback, unless told otherwise. */
    Running(Map<String, Object> flags) throws EndpointException {
        this(flags, 16 * BUDGET_BYTES);
    }

    Running(Map<String, Object> flags, long budgetBytes) throws EndpointException {
        budget = new MemoryBudget(budgetBytes);
        endpoint = Endpoint.open(
                EndpointSettings.read(config(flags)),
                new ListenerContext(paths, services, metering, new Gate(), protection, new KeptSockets(), budget));
    }

    Running metered() {
        metering.use(new CallMeters(meters, false, System::nanoTime));
        return this;
    }

    long refused(String limit) {
        return meters.values().getOrDefault("quoin_listener_refused_total[limit, " + limit + ", listener, client]", 0L);
    }

    long spooled() {
        return meters.values().getOrDefault("quoin_listener_spooled_bytes_total[]", 0L);
    }

    void reconnectClients() {
        endpoint.reconnectClients();
    }

    int drain() {
        return endpoint.drain();
    }

    int grpcPort() {
        return ((InetSocketAddress) endpoint.grpcAddresses().get(0)).getPort();
    }

    int httpPort(int index) {
        return ((InetSocketAddress) endpoint.httpAddresses().get(index)).getPort();
    }

    @Override
    public void close() {
        endpoint.close();
        protection.close();
    }

    static EndpointConfig config(Map<String, Object> flags) {
        return (EndpointConfig) Proxy.newProxyInstance(
                EndpointConfig.class.getClassLoader(), new Class<?>[] {EndpointConfig.class}, (proxy, method, none) -> {
                    String flag = method.getName().replace("$_$", "-");
                    if (flags.containsKey(flag)) {
                        Object value = flags.get(flag);
                        boolean list = method.getReturnType().isArray() && value instanceof String;
                        return list ? new String[] {(String) value} : value;
                    }
                    return switch (flag) {
                        case "listen-client-urls" -> new String[] {"http://127.0.0.1:0"};
                        case "listen-peer-urls" -> new String[0];
                        default -> method.getDefaultValue();
                    };
                });
    }
}
