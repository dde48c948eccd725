package dev.quoin.v3;

import dev.quoin.api.server.Member;
import dev.quoin.v3.call.MemberSlot;
import io.grpc.ServerMethodDefinition;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Opens the package for a simulation: the v3 services of one member, with their default settings. */
public final class OpenedServices {
    private OpenedServices() {}

    /** Returns the methods by their names without the service's. */
    public static Map<String, ServerMethodDefinition<?, ?>> methods(Member member) {
        MemberSlot slot = new MemberSlot();
        slot.set(member);
        GrpcConfig config = (GrpcConfig) Proxy.newProxyInstance(
                GrpcConfig.class.getClassLoader(),
                new Class<?>[] {GrpcConfig.class},
                (proxy, method, arguments) -> method.getDefaultValue());
        return Stream.of(
                        new KvService(slot, config),
                        new LeaseService(slot, config),
                        new WatchService(slot, config),
                        new ClusterService(slot),
                        new MaintenanceService(slot),
                        new AuthService(slot),
                        new LockService(slot),
                        new ElectionService(slot, config))
                .flatMap(service -> service.bindService().getMethods().stream())
                .collect(
                        Collectors.toMap(method -> method.getMethodDescriptor().getBareMethodName(), method -> method));
    }
}
