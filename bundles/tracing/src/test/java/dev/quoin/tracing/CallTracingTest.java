package dev.quoin.tracing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.google.protobuf.Empty;
import dev.quoin.itests.support.tls.LoopbackCertificate;
import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerCredentials;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a collector receives with OpenTelemetry's environment variables. */
final class CallTracingTest {
    private static final String SERVICE = "opentelemetry.proto.collector.trace.v1.TraceService";

    private record Export(Metadata headers, String body) {
        @Nullable
        String header(String name) {
            return headers.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
        }
    }

    /** Only a batch that is full is sent before the test's time is over. */
    private final Map<String, String> variables =
            new HashMap<>(Map.of("OTEL_BSP_MAX_EXPORT_BATCH_SIZE", "1", "OTEL_BSP_SCHEDULE_DELAY", "3600000"));

    @TempDir
    Path directory;

    @Test
    void spansCarryTheResourceAttributesButTheFlagsNameTheService() throws Exception {
        variables.put("OTEL_RESOURCE_ATTRIBUTES", " pod = ripe%20pear+1 ,broken,share=100%,service.name=other");
        variables.put("OTEL_SERVICE_NAME", "other");
        assertThat(export(InsecureServerCredentials.create()).body())
                .contains("ripe pear+1", "100%", "orchard", "rpc.method")
                .doesNotContain("other", "broken");
    }

    @Test
    void theVariablesForTracesOverrideTheGeneralOnesAndInvalidValuesAreIgnored() throws Exception {
        variables.putAll(Map.of(
                "OTEL_EXPORTER_OTLP_HEADERS", "tenant=general",
                "OTEL_EXPORTER_OTLP_TRACES_HEADERS", "Authorization=Basic%20YQ==,no name=1",
                "OTEL_EXPORTER_OTLP_COMPRESSION", "gzip",
                "OTEL_EXPORTER_OTLP_TIMEOUT", "soon",
                "OTEL_BSP_MAX_QUEUE_SIZE", "-1",
                "OTEL_ATTRIBUTE_COUNT_LIMIT", "100",
                "OTEL_SPAN_ATTRIBUTE_COUNT_LIMIT", "1"));
        Export export = export(InsecureServerCredentials.create());
        assertThat(export.header("authorization")).isEqualTo("Basic YQ==");
        assertThat(export.header("tenant")).isNull();
        assertThat(export.header("grpc-encoding")).isEqualTo("gzip");
        assertThat(export.body()).contains("rpc.system").doesNotContain("rpc.method");
    }

    @Test
    void certificatesTurnOnTls() throws Exception {
        LoopbackCertificate collector = LoopbackCertificate.create(directory, "collector");
        LoopbackCertificate member = LoopbackCertificate.create(directory, "member");
        variables.put("OTEL_EXPORTER_OTLP_CERTIFICATE", collector.certificate().toString());
        variables.put(
                "OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE", member.certificate().toString());
        variables.put("OTEL_EXPORTER_OTLP_CLIENT_KEY", member.key().toString());
        ServerCredentials mutual = TlsServerCredentials.newBuilder()
                .keyManager(collector.certificate().toFile(), collector.key().toFile())
                .trustManager(member.certificate().toFile())
                .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
                .build();
        assertThat(export(mutual).body()).contains("KV/Put");
    }

    @Test
    void aMissingCaFileDoesNotLeadToPlainText() {
        variables.put(
                "OTEL_EXPORTER_OTLP_CERTIFICATE",
                directory.resolve("absent.crt").toString());
        assertThatIOException()
                .isThrownBy(new OtelVariables(variables)::credentials)
                .withMessageContaining("absent.crt");
    }

    private Export export(ServerCredentials credentials) throws Exception {
        CompletableFuture<Export> received = new CompletableFuture<>();
        Server collector = collector(credentials, received);
        try (CallTracing tracing = new CallTracing(
                "localhost:" + collector.getPort(), "orchard", "", 1_000_000, new OtelVariables(variables))) {
            tracing.tracers()
                    .newServerStreamTracer("etcdserverpb.KV/Put", new Metadata())
                    .streamClosed(Status.OK);
            return requireNonNull(received.get(60, TimeUnit.SECONDS));
        } finally {
            collector.shutdownNow();
        }
    }

    private static Server collector(ServerCredentials credentials, CompletableFuture<Export> received)
            throws IOException {
        MethodDescriptor.Marshaller<Empty> any = ProtoUtils.marshaller(Empty.getDefaultInstance());
        MethodDescriptor<Empty, Empty> export = MethodDescriptor.newBuilder(any, any)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(SERVICE + "/Export")
                .build();
        ServerCallHandler<Empty, Empty> handler = (ServerCall<Empty, Empty> call, Metadata headers) ->
                ServerCalls.<Empty, Empty>asyncUnaryCall((request, response) -> {
                            response.onNext(Empty.getDefaultInstance());
                            response.onCompleted();
                            received.complete(
                                    new Export(headers, request.toByteString().toString(ISO_8859_1)));
                        })
                        .startCall(call, headers);
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), credentials)
                .addService(ServerServiceDefinition.builder(SERVICE)
                        .addMethod(export, handler)
                        .build())
                .build()
                .start();
    }
}
