package dev.quoin.server.service.maintenance;

import dev.quoin.api.backend.Backends;
import dev.quoin.api.backend.MoveProgress;
import dev.quoin.api.backend.MoveRefusedException;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Ready;
import dev.quoin.api.server.Reply;
import dev.quoin.api.settings.SettingsCheck;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import java.util.concurrent.atomic.AtomicBoolean;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code --bootstrap-defrag-threshold-megabytes}: defragments once, when the member first serves. Defragmentation runs
 * online, so unlike in etcd it does not delay the start.
 */
@Component(
        // Component names are released, so this one does not follow the package.
        name = "dev.quoin.server.background.StartupDefragmentation",
        service = {},
        configurationPid = "dev.quoin.member" + SettingsCheck.EFFECTIVE)
public final class StartupDefragmentation {

    private static final Logger LOG = LoggerFactory.getLogger(StartupDefragmentation.class);

    @interface Config {
        long bootstrap$_$defrag$_$threshold$_$megabytes() default 0;
    }

    private final Backends backends;
    private final long thresholdMegabytes;
    private final AtomicBoolean checked = new AtomicBoolean();

    @Activate
    public StartupDefragmentation(@Reference Backends backends, Config config) {
        this.backends = backends;
        this.thresholdMegabytes = config.bootstrap$_$defrag$_$threshold$_$megabytes();
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindReady(Ready ready) {
        if (thresholdMegabytes <= 0 || checked.getAndSet(true)) {
            return;
        }
        ready.member().maintenance().status(Caller.LOCAL, StatusRequest.getDefaultInstance(), new Reply<>() {
            @Override
            public void done(StatusResponse status) {
                decide(status.getDbSize(), status.getDbSizeInUse());
            }

            @Override
            public void failed(MemberException failure) {
                LOG.atWarn().addKeyValue("error", failure.text()).log("failed to defragment at start");
            }
        });
    }

    void unbindReady(Ready ready) {}

    private void decide(long size, long inUse) {
        boolean worthwhile = ((size - inUse) >> 20) >= thresholdMegabytes;
        LOG.atInfo()
                .addKeyValue("current-db-size-bytes", size)
                .addKeyValue("current-db-size-in-use-bytes", inUse)
                .addKeyValue("bootstrap-defrag-threshold-megabytes", thresholdMegabytes)
                .log(worthwhile ? "defragmenting at start" : "Skipping defragmentation");
        try {
            if (worthwhile) {
                backends.defragment(StartupDefragmentation::report);
            }
        } catch (MoveRefusedException e) {
            LOG.atWarn().addKeyValue("error", e.getMessage()).log("failed to defragment at start");
        }
    }

    private static void report(MoveProgress progress) {
        if (progress.step() == MoveProgress.Step.DONE) {
            LOG.atInfo().addKeyValue("took-ms", progress.millis()).log("finished defragmenting at start");
        } else if (progress.step().isEnd()) {
            LOG.atWarn().addKeyValue("outcome", progress.step()).log("failed to defragment at start");
        }
    }
}
