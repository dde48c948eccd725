package dev.quoin.endpoint;

import dev.quoin.api.metrics.Meters;
import dev.quoin.api.metrics.RelayedMeters;
import dev.quoin.api.settings.SettingsCheck;
import dev.quoin.api.status.Problem;
import dev.quoin.api.status.StatusSource;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Puts {@link CertificateExpiry} into the status and the metrics. Without TLS files it starts no thread. */
@Component(
        immediate = true,
        configurationPid = EndpointConfig.PID + SettingsCheck.EFFECTIVE,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class CertificateExpiryComponent implements StatusSource {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateExpiryComponent.class);
    private static final int REFRESH_SECONDS = 5;

    private final RelayedMeters meters = new RelayedMeters();
    private final CertificateExpiry expiry = new CertificateExpiry(meters, InstantSource.system());
    private final ScheduledExecutorService timer =
            new ScheduledThreadPoolExecutor(1, new DefaultThreadFactory("endpoint-expiry", true));
    private @Nullable Future<?> refreshes;

    @Activate
    @Modified
    synchronized void configure(EndpointConfig config) {
        try {
            if (expiry.configure(EndpointSettings.read(config)) && refreshes == null) {
                refreshes = timer.scheduleWithFixedDelay(
                        expiry::refresh, REFRESH_SECONDS, REFRESH_SECONDS, TimeUnit.SECONDS);
            }
        } catch (EndpointException | RuntimeException e) {
            LOG.debug("cannot read the settings, which the listeners report", e);
        }
    }

    @Deactivate
    void deactivate() {
        timer.shutdown();
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindMeters(Meters bound) {
        meters.bind(bound);
    }

    void unbindMeters(Meters bound) {
        meters.unbind(bound);
    }

    @Override
    public List<Problem> problems() {
        return expiry.problems().stream().map(Problem.Code.CERTIFICATE::with).toList();
    }
}
