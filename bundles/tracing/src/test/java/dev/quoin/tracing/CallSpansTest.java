package dev.quoin.tracing;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.Status;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.trace.ReadWriteSpan;
import io.opentelemetry.sdk.trace.ReadableSpan;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.data.StatusData;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class CallSpansTest {
    private static final String PUT = "etcdserverpb.KV/Put";
    private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";
    private static final String PARENT = "b7ad6b7169203331";
    private static final String SAMPLED = "00-" + TRACE + "-" + PARENT + "-01";

    private final List<SpanData> ended = new ArrayList<>();
    private final SdkTracerProvider provider = SdkTracerProvider.builder()
            .setSampler(Sampler.parentBased(Sampler.alwaysOn()))
            .addSpanProcessor(new Collector())
            .build();
    private final CallSpans spans = new CallSpans(provider.get("test"));

    @AfterEach
    void close() {
        provider.close();
    }

    @Test
    void aCallIsAServerSpanBelowTheClientsSpan() {
        SpanData span = call(PUT, SAMPLED, Status.OK);

        assertThat(span.getName()).isEqualTo(PUT);
        assertThat(span.getKind()).isEqualTo(SpanKind.SERVER);
        assertThat(span.getTraceId()).isEqualTo(TRACE);
        assertThat(span.getParentSpanId()).isEqualTo(PARENT);
        assertThat(span.getAttributes().asMap())
                .isEqualTo(Attributes.builder()
                        .put("rpc.system", "grpc")
                        .put("rpc.service", "etcdserverpb.KV")
                        .put("rpc.method", "Put")
                        .put("rpc.grpc.status_code", 0)
                        .build()
                        .asMap());
    }

    @Test
    void aCallThatTheClientDoesNotSampleHasNoSpan() {
        spans.newServerStreamTracer(PUT, headers("00-" + TRACE + "-" + PARENT + "-00"))
                .streamClosed(Status.OK);

        assertThat(ended).isEmpty();
    }

    @Test
    void aMalformedParentBeginsANewTrace() {
        SpanData span = call(PUT, "00-" + TRACE + "-x", Status.OK);

        assertThat(span.getTraceId()).isNotEqualTo(TRACE);
        assertThat(span.getParentSpanContext().isValid()).isFalse();
    }

    @Test
    void onlyFaultsOfTheServerAreErrors() {
        assertThat(call(PUT, SAMPLED, Status.PERMISSION_DENIED).getStatus()).isEqualTo(StatusData.unset());
        assertThat(call(PUT, SAMPLED, Status.UNAVAILABLE.withDescription("no leader"))
                        .getStatus())
                .isEqualTo(StatusData.create(StatusCode.ERROR, "no leader"));
        assertThat(call(PUT, SAMPLED, Status.INTERNAL).getStatus().getStatusCode())
                .isEqualTo(StatusCode.ERROR);
    }

    @Test
    void aNameThatIsNoMethodIsShortened() {
        SpanData span = call("x".repeat(10_000) + "/Put", SAMPLED, Status.UNIMPLEMENTED);

        assertThat(span.getName()).hasSize(256);
        assertThat(span.getAttributes().asMap().values())
                .allMatch(value -> value.toString().length() <= 256);
    }

    private SpanData call(String method, String parent, Status status) {
        spans.newServerStreamTracer(method, headers(parent)).streamClosed(status);
        assertThat(ended).hasSize(1);
        return ended.remove(0);
    }

    private static Metadata headers(String parent) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER), parent);
        return headers;
    }

    private final class Collector implements SpanProcessor {
        @Override
        public void onStart(Context parent, ReadWriteSpan span) {}

        @Override
        public boolean isStartRequired() {
            return false;
        }

        @Override
        public void onEnd(ReadableSpan span) {
            ended.add(span.toSpanData());
        }

        @Override
        public boolean isEndRequired() {
            return true;
        }
    }
}
