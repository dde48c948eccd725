package dev.quoin.tracing;

import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Makes a server span of each call, as a child of the client's {@code traceparent}. Spans hold no keys or values. */
final class CallSpans extends ServerStreamTracer.Factory {

    /** The codes that OpenTelemetry's conventions count as the server's fault. */
    private static final Set<Status.Code> ERRORS = EnumSet.of(
            Status.Code.UNKNOWN,
            Status.Code.DEADLINE_EXCEEDED,
            Status.Code.UNIMPLEMENTED,
            Status.Code.INTERNAL,
            Status.Code.UNAVAILABLE,
            Status.Code.DATA_LOSS);

    /** The name comes from the client, and need not be that of a method. */
    private static final int NAME_CHARS_MAX = 256;

    private static final ServerStreamTracer UNSAMPLED = new ServerStreamTracer() {};

    private static final TextMapGetter<Metadata> HEADERS = new TextMapGetter<>() {
        @Override
        @SuppressWarnings("deprecation") // the interface still requires it
        public Iterable<String> keys(Metadata headers) {
            return headers.keys();
        }

        @Override
        public @Nullable String get(@Nullable Metadata headers, String name) {
            return headers == null ? null : headers.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
        }
    };

    private final Tracer tracer;

    CallSpans(Tracer tracer) {
        this.tracer = tracer;
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
        String name = fullMethodName.substring(0, Math.min(fullMethodName.length(), NAME_CHARS_MAX));
        Span span = tracer.spanBuilder(name)
                .setSpanKind(SpanKind.SERVER)
                .setParent(W3CTraceContextPropagator.getInstance().extract(Context.root(), headers, HEADERS))
                .startSpan();
        if (!span.isRecording()) {
            return UNSAMPLED;
        }
        int slash = name.indexOf('/');
        span.setAttribute("rpc.system", "grpc")
                .setAttribute("rpc.service", name.substring(0, Math.max(slash, 0)))
                .setAttribute("rpc.method", name.substring(slash + 1));
        return new ServerStreamTracer() {
            @Override
            public void streamClosed(Status status) {
                span.setAttribute("rpc.grpc.status_code", status.getCode().value());
                if (ERRORS.contains(status.getCode())) {
                    String description = status.getDescription();
                    span.setStatus(StatusCode.ERROR, description == null ? "" : description);
                }
                span.end();
            }
        };
    }
}
