package dev.quoin.archive;

import dev.quoin.api.env.Clock;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.metrics.RelayedMeters;
import dev.quoin.api.server.Member;
import dev.quoin.calls.member.CallHeaders;
import dev.quoin.rpc.grpc.archive.ArchiveGrpc;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** The gRPC service Archive. */
@Component(service = BindableService.class)
public final class ArchiveService implements BindableService {

    private final RelayedMeters meters = new RelayedMeters();
    private final ReaderLag lag;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable Member member;

    @Activate
    public ArchiveService(@Reference Clock clock) {
        lag = new ReaderLag(clock, meters);
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindMeters(Meters bound) {
        meters.bind(bound);
    }

    void unbindMeters(Meters bound) {
        meters.unbind(bound);
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(ArchiveGrpc.SERVICE_NAME)
                .addMethod(
                        ArchiveGrpc.getReadLogMethod(),
                        (call, headers) -> new ReadLogCall(call, CallHeaders.caller(call, headers), () -> member, lag))
                .build();
    }
}
