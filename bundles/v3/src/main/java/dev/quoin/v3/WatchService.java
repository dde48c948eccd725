package dev.quoin.v3;

import dev.quoin.api.metrics.Meters;
import dev.quoin.api.metrics.RelayedMeters;
import dev.quoin.api.settings.SettingsCheck;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import dev.quoin.v3.call.EventLoops;
import dev.quoin.v3.call.LeaderMonitor;
import dev.quoin.v3.call.MemberSlot;
import dev.quoin.v3.call.Service;
import dev.quoin.v3.watch.SendMeters;
import dev.quoin.v3.watch.WatchHandler;
import dev.quoin.v3.watch.WatchLoop;
import dev.quoin.v3.watch.WatchSettings;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/** The gRPC service Watch. */
@Component(service = BindableService.class, configurationPid = GrpcConfig.PID + SettingsCheck.EFFECTIVE)
public final class WatchService implements BindableService {

    private final MemberSlot slot;
    private final EventLoops<WatchLoop> loops;
    private final RelayedMeters meters = new RelayedMeters();
    private volatile long electionMillis;
    private volatile WatchSettings settings;

    @Activate
    public WatchService(@Reference MemberSlot slot, GrpcConfig config) {
        this(slot, config.election$_$timeout(), settings(config));
    }

    WatchService(MemberSlot slot, long electionMillis, WatchSettings settings) {
        this.slot = slot;
        this.electionMillis = electionMillis;
        this.settings = settings;
        SendMeters sends = new SendMeters(meters);
        this.loops = new EventLoops<>(
                loop -> new WatchLoop(loop, new LeaderMonitor(slot, loop, () -> this.electionMillis), sends));
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindMeters(Meters bound) {
        meters.bind(bound);
    }

    void unbindMeters(Meters bound) {
        meters.unbind(bound);
    }

    @Modified
    void modified(GrpcConfig config) {
        electionMillis = config.election$_$timeout();
        settings = settings(config);
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new WatchHandler(slot, loops, () -> settings)
                .addTo(new Service(WatchGrpc.SERVICE_NAME, slot))
                .build();
    }

    private static WatchSettings settings(GrpcConfig config) {
        return WatchSettings.of(config.watch$_$progress$_$notify$_$interval(), config.max$_$request$_$bytes());
    }
}
