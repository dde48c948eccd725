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
 * Maps gRPC methods to services, which come and go during lookups (copy on write). If two services have the same name,
 * the one added first serves until it is removed.
 */
public final class ServiceTable extends HandlerRegistry {
    /** The health service bypasses the gate: it reports NOT_SERVING instead of waiting. */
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

    /** The kind of each method that is or has been served, by request path. */
    private final Map<String, CallKind> kinds = new ConcurrentHashMap<>();

    /** The types of the methods whose service was removed and has not returned, by full name. */
    private final Map<String, MethodDescriptor.MethodType> departed = new ConcurrentHashMap<>();

    /** The scope of calls that wait for a removed method. They belong to no bundle yet, so it is never closed. */
    private final CallScope unassigned = new CallScope();

    private final ReadinessGate gate;
    private final AbsentServices absent;

    /** @param arrival called with each service that is added */
    public ServiceTable(ReadinessGate gate, Consumer<ServerServiceDefinition> arrival) {
        this.gate = gate;
        this.absent = new AbsentServices(gate::absenceReason);
        this.arrival = arrival;
    }

    public ReadinessGate gate() {
        return gate;
    }

    /** Routes calls to a service from now on. The calls end when {@code scope} closes. */
    public synchronized void add(BindableService service, CallScope scope) {
        ServerServiceDefinition definition = service.bindService();
        arrival.accept(definition);
        entries.add(new Entry(service, definition, scope));
        rebuild();
    }

    /**
     * Stops routing new calls to a service; calls in progress continue.
     *
     * @param absence supplies the reason why the service is unavailable, or the empty string if it will not return
     */
    public synchronized void remove(BindableService service, Supplier<String> absence) {
        for (Entry entry : entries) {
            if (entry.service == service) {
                absent.add(entry.name(), absence);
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
        String reason = absent.reason(methodName.substring(0, Math.max(0, methodName.lastIndexOf('/'))));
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
        // Must come last: a lookup that finds neither the method nor a reason for its absence reads methods again.
        absent.removeAll(byName.keySet());
        departed.keySet().removeAll(next.keySet());
    }
}
