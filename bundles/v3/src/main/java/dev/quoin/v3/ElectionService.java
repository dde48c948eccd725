package dev.quoin.v3;

import dev.quoin.api.settings.SettingsCheck;
import dev.quoin.v3.call.MemberSlot;
import dev.quoin.v3.concurrency.Elections;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;

/** The gRPC service Election. */
@Component(service = BindableService.class, configurationPid = GrpcConfig.PID + SettingsCheck.EFFECTIVE)
public final class ElectionService implements BindableService {

    private final MemberSlot slot;
    private volatile long electionMillis;

    @Activate
    public ElectionService(@Reference MemberSlot slot, GrpcConfig config) {
        this.slot = slot;
        this.electionMillis = config.election$_$timeout();
    }

    @Modified
    void modified(GrpcConfig config) {
        electionMillis = config.election$_$timeout();
    }

    @Override
    public ServerServiceDefinition bindService() {
        return Elections.service(slot, () -> electionMillis);
    }
}
