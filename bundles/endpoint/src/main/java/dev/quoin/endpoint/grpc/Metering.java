package dev.quoin.endpoint.grpc;

import dev.quoin.api.metrics.Meters;
import io.grpc.Metadata;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import org.jspecify.annotations.Nullable;

/** Passes each call to the current {@link CallMeters} and tracer, either of which may be absent or replaced. */
public final class Metering extends ServerStreamTracer.Factory {
    private static final ServerStreamTracer UNCOUNTED = new ServerStreamTracer() {};

    private volatile @Nullable CallMeters meters;
    private volatile ServerStreamTracer.@Nullable Factory tracing;

    /** Sets the tracer for new calls; null for none. */
    public void trace(ServerStreamTracer.@Nullable Factory next) {
        tracing = next;
    }

    /** Sets the meters for new calls; null for none. */
    public void use(@Nullable CallMeters next) {
        meters = next;
    }

    /** Returns the current service, or one that records nothing. */
    public Meters meters() {
        CallMeters current = meters;
        return current == null ? Meters.NONE : current.meters();
    }

    public void register(ServerServiceDefinition service) {
        CallMeters current = meters;
        if (current != null) {
            current.register(service);
        }
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
        CallMeters current = meters;
        ServerStreamTracer counter =
                current == null ? UNCOUNTED : current.newServerStreamTracer(fullMethodName, headers);
        ServerStreamTracer.Factory spans = tracing;
        return spans == null ? counter : new TracerPair(counter, spans.newServerStreamTracer(fullMethodName, headers));
    }
}
