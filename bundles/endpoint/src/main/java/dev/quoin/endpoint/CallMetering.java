package dev.quoin.endpoint;

import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.endpoint.grpc.Metering;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/** Records call metrics for the listeners, and as a service for calls that arrive by other transports. */
@Component(
        service = {CallMetering.class, ServerStreamTracer.Factory.class},
        property = "quoin.role=" + ServiceRoles.METERING)
public final class CallMetering extends ServerStreamTracer.Factory {
    private final Metering metering = new Metering();

    @Reference(
            target = "(quoin.role=" + ServiceRoles.TRACING + ")",
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC)
    void bindTracing(ServerStreamTracer.Factory tracing) {
        metering.trace(tracing);
    }

    void unbindTracing(ServerStreamTracer.Factory tracing) {
        metering.trace(null);
    }

    Metering metering() {
        return metering;
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
        return metering.newServerStreamTracer(fullMethodName, headers);
    }
}
