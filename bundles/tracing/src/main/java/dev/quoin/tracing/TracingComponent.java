package dev.quoin.tracing;

import dev.quoin.api.endpoint.ServiceRoles;
import io.grpc.ServerStreamTracer;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Offers the endpoint a tracer while tracing is enabled. Otherwise no class of OpenTelemetry is loaded. */
@Component(
        service = {},
        configurationPid = TracingConfig.PID + ".effective")
public final class TracingComponent {

    private static final Logger LOG = LoggerFactory.getLogger(TracingComponent.class);

    private @Nullable CallTracing tracing;
    private @Nullable ServiceRegistration<ServerStreamTracer.Factory> registration;

    @Activate
    void activate(BundleContext context, TracingConfig config) {
        if (config.enable$_$distributed$_$tracing()) {
            CallTracing opened;
            try {
                opened = new CallTracing(
                        config.distributed$_$tracing$_$address(),
                        config.distributed$_$tracing$_$service$_$name(),
                        config.distributed$_$tracing$_$instance$_$id(),
                        config.distributed$_$tracing$_$sampling$_$rate(),
                        new OtelVariables(System.getenv()));
            } catch (IOException e) {
                LOG.error(
                        "no traces are sent, because the collector's TLS files in OTEL_EXPORTER_OTLP_* are unusable",
                        e);
                return;
            }
            tracing = opened;
            registration = context.registerService(
                    ServerStreamTracer.Factory.class,
                    opened.tracers(),
                    FrameworkUtil.asDictionary(Map.of(ServiceRoles.PROPERTY, ServiceRoles.TRACING)));
        }
    }

    @Deactivate
    void deactivate() {
        if (registration != null) {
            registration.unregister();
        }
        if (tracing != null) {
            tracing.close();
        }
    }
}
