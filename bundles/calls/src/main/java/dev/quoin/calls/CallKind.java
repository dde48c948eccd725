package dev.quoin.calls;

import dev.quoin.api.memory.CallTypes;
import dev.quoin.api.memory.Charge;
import io.grpc.MethodDescriptor;
import java.util.Set;

/**
 * How the calls of a gRPC method are charged.
 *
 * @param lasting whether a call may stay open for as long as its client likes
 * @param essential whether it may use the budget's reserve
 * @param oneRequest whether the client sends a single message
 * @param work whose shares of the budget it uses
 */
public record CallKind(boolean lasting, boolean essential, boolean oneRequest, Charge.Work work) {
    /** The kind of a method that no service implements. */
    static final CallKind UNKNOWN = new CallKind(false, false, true, Charge.Work.READ);

    private static final Set<String> WAITS = Set.of("v3lockpb.Lock/Lock", "v3electionpb.Election/Campaign");
    private static final Set<String> ESSENTIAL = Set.of(
            "grpc.health.v1.Health/Check",
            "etcdserverpb.KV/DeleteRange",
            "etcdserverpb.KV/Compact",
            "etcdserverpb.Lease/LeaseKeepAlive",
            "etcdserverpb.Lease/LeaseRevoke",
            "etcdserverpb.Maintenance/Alarm",
            "etcdserverpb.Maintenance/Status",
            "v3lockpb.Lock/Unlock",
            "v3electionpb.Election/Resign");

    static CallKind of(MethodDescriptor<?, ?> method) {
        String name = method.getFullMethodName();
        return new CallKind(
                method.getType() != MethodDescriptor.MethodType.UNARY || WAITS.contains(name),
                ESSENTIAL.contains(name),
                method.getType().clientSendsOneMessage(),
                CallTypes.of(name));
    }
}
