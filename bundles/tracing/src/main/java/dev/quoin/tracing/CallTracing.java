package dev.quoin.tracing;

import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.ServerStreamTracer;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.exporter.otlp.trace.OtlpGrpcSpanExporter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The OpenTelemetry pipeline, set up as etcd's: parent-based sampling, batches, OTLP over gRPC. */
final class CallTracing implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(CallTracing.class);

    private static final int FLUSH_SECONDS_MAX = 2;

    private final ManagedChannel collector;
    private final SdkTracerProvider provider;

    @SuppressWarnings("deprecation") // setChannel: the exporter would otherwise look for a transport by class loader
    CallTracing(String address, String service, String instance, int samplesPerMillion, OtelVariables variables)
            throws IOException {
        collector = Grpc.newChannelBuilder("dns:///" + address, variables.credentials())
                .build();
        SpanExporter exporter = variables
                .configure(OtlpGrpcSpanExporter.builder())
                .setServiceClassLoader(CallTracing.class.getClassLoader())
                .setChannel(collector)
                .build();
        AttributesBuilder resource = variables.resource().put("service.name", service);
        if (!instance.isEmpty()) {
            resource.put("service.instance.id", instance);
        }
        provider = SdkTracerProvider.builder()
                .setResource(Resource.create(resource.build()))
                .setSampler(Sampler.parentBased(Sampler.traceIdRatioBased(samplesPerMillion / 1e6)))
                .setSpanLimits(variables.limits())
                .addSpanProcessor(variables.batches(exporter))
                .build();
        LOG.atInfo()
                .addKeyValue("address", address)
                .addKeyValue("service-name", service)
                .addKeyValue("service-instance-id", instance)
                .addKeyValue("sampling-rate", samplesPerMillion)
                .log("distributed tracing enabled");
    }

    ServerStreamTracer.Factory tracers() {
        return new CallSpans(provider.get("dev.quoin.tracing"));
    }

    /** Sends the spans that are still queued, if the collector answers soon. */
    @Override
    public void close() {
        provider.shutdown().join(FLUSH_SECONDS_MAX, TimeUnit.SECONDS);
        collector.shutdownNow();
    }
}
