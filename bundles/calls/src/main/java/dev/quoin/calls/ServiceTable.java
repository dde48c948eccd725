package dev.quoin.calls;

import io.grpc.BindableService;
import io.grpc.HandlerRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Which service answers which method. Services come and go while calls are looked up: each change makes a new map. Of two
 * services of one name the earlier one answers, and the later one when it has gone.
 */
public final class ServiceTable extends HandlerRegistry {
    /** Says that the member does not serve, instead of waiting until it does. */
    private static final String HEALTH = "grpc.health.v1.Health";

    private record Entry(BindableService service, ServerServiceDefinition definition, CallScope scope) {
        String name() {
            return definition.getServiceDescriptor().getName();
        }
    }

    private final List<Entry> entries = new ArrayList<>();
    private final Consumer<ServerServiceDefinition> arrival;
    /** Full method name to method; replaced, never changed. */
    private volatile Map<String, ServerMethodDefinition<?, ?>> methods = Map.of();

    private volatile List<ServerServiceDefinition> services = List.of();

    /** By the path of each method that is or has been served. */
    private final Map<String, CallKind> kinds = new ConcurrentHashMap<>();

    /** The methods that have gone and are not back, by full name. */
    private final Map<String, MethodDescriptor.MethodType> departed = new ConcurrentHashMap<>();

    /** Of calls that wait for such a method. They belong to no bundle yet, so it is never closed. */
    private final CallScope unassigned = new CallScope();

    private final ReadinessGate gate;
    private final Departures departures;

    /** {@code arrival} is told of each service that comes. */
    public ServiceTable(ReadinessGate gate, Consumer<ServerServiceDefinition> arrival) {
        this.gate = gate;
        this.departures = new Departures(gate::absenceReason);
        this.arrival = arrival;
    }

    public ReadinessGate gate() {
        return gate;
    }

    /** Answers calls to a service from now on. They end when the scope closes. */
    public synchronized void add(BindableService service, CallScope scope) {
        ServerServiceDefinition definition = service.bindService();
        arrival.accept(definition);
        entries.add(new Entry(service, definition, scope));
        rebuild();
    }

    /**
     * Answers calls to a service as calls that nobody serves from now on; calls in progress go on.
     *
     * @param absence why the service may be back, or the empty string
     */
    public synchronized void remove(BindableService service, Supplier<String> absence) {
        for (Entry entry : entries) {
            if (entry.service == service) {
                departures.left(entry.name(), absence);
                for (ServerMethodDefinition<?, ?> method : entry.definition.getMethods()) {
                    MethodDescriptor<?, ?> descriptor = method.getMethodDescriptor();
                    departed.put(descriptor.getFullMethodName(), descriptor.getType());
                }
            }
        }
        entries.removeIf(entry -> entry.service == service);
        rebuild();
    }

    @Override
    public List<ServerServiceDefinition> getServices() {
        return services;
    }

    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String methodName, @Nullable String authority) {
        ServerMethodDefinition<?, ?> method = methods.get(methodName);
        if (method != null) {
            return method;
        }
        MethodDescriptor.MethodType type = departed.get(methodName);
        if (type == null || methodName.startsWith(HEALTH) || !gate.replacing()) {
            return presentOrRefusing(methodName);
        }
        return ScopedCall.wrap(
                ReplacedMethod.of(methodName, type, () -> presentOrRefusing(methodName)),
                unassigned,
                gate,
                () -> gate.replacing() && !methods.containsKey(methodName));
    }

    /** How the calls to a path are charged. */
    public CallKind kind(String path) {
        return kinds.getOrDefault(path, CallKind.UNKNOWN);
    }

    /** Whether a new call may have to wait: for the member, or for a service that is being replaced. */
    public boolean holdsCalls() {
        return gate.closed() || (!departed.isEmpty() && gate.replacing());
    }

    private ServerMethodDefinition<?, ?> presentOrRefusing(String methodName) {
        ServerMethodDefinition<?, ?> method = methods.get(methodName);
        if (method != null) {
            return method;
        }
        String reason = departures.reason(methodName.substring(0, Math.max(0, methodName.lastIndexOf('/'))));
        if (!reason.isEmpty()) {
            return UnknownMethod.away(methodName, reason);
        }
        ServerMethodDefinition<?, ?> arrived = methods.get(methodName);
        return arrived == null ? UnknownMethod.named(methodName, services) : arrived;
    }

    private void rebuild() {
        Map<String, Entry> byName = new HashMap<>();
        for (Entry entry : entries) {
            byName.putIfAbsent(entry.name(), entry);
        }
        Map<String, ServerMethodDefinition<?, ?>> next = new HashMap<>();
        for (Entry entry : byName.values()) {
            BooleanSupplier waits = entry.name().equals(HEALTH) ? () -> false : gate::closed;
            for (ServerMethodDefinition<?, ?> method : entry.definition.getMethods()) {
                String name = method.getMethodDescriptor().getFullMethodName();
                kinds.put("/" + name, CallKind.of(method.getMethodDescriptor()));
                next.put(name, EncodedRequest.deferDecoding(ScopedCall.wrap(method, entry.scope, gate, waits)));
            }
        }
        methods = next;
        services = byName.values().stream().map(Entry::definition).toList();
        // Last: who has found no method, nor why there is none, looks for the method again.
        departures.present(byName.keySet());
        departed.keySet().removeAll(next.keySet());
    }
}
