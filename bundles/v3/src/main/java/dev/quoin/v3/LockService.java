package dev.quoin.v3;

import dev.quoin.v3.call.MemberSlot;
import dev.quoin.v3.concurrency.Locks;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** The gRPC service Lock. */
@Component(service = BindableService.class)
public final class LockService implements BindableService {

    private final MemberSlot slot;

    @Activate
    public LockService(@Reference MemberSlot slot) {
        this.slot = slot;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return Locks.service(slot);
    }
}
