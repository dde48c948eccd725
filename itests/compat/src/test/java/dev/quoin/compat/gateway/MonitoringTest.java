package dev.quoin.compat.gateway;

import static dev.quoin.compat.gateway.GatewayClient.json;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.UnknownFieldSet;
import dev.quoin.compat.Embedded;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Profiles, traces, log rotation and defragmentation at start. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MonitoringTest {

    private static final Release LEVEL = Release.named("3.6");
    private static final Duration PATIENCE = Duration.ofSeconds(GatewayClient.PATIENCE_SECONDS);

    /** What the collector has received, byte for character. */
    private final List<String> exports = new CopyOnWriteArrayList<>();

    private io.grpc.Server collector;
    private Path logs;
    private Server server;
    private GatewayClient web;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        collector = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(traceService())
                .build()
                .start();
        logs = Files.createDirectory(directory.resolve("logs"));
        // The first lines of the start fill it.
        Files.writeString(logs.resolve("etcd.log"), "\n".repeat((1 << 20) - 600));
        server = Server.start(
                Server.Kind.QUOIN,
                LEVEL,
                directory.resolve("data"),
                "--enable-pprof",
                "--enable-distributed-tracing",
                "--distributed-tracing-address=127.0.0.1:" + collector.getPort(),
                "--distributed-tracing-instance-id=instance-7",
                "--enable-log-rotation",
                "--log-rotation-config-json={\"maxsize\":1,\"compress\":true}",
                "--log-outputs=stderr," + logs.resolve("etcd.log"));
        web = new GatewayClient(server.endpoint());
    }

    @AfterAll
    void stop() throws IOException {
        server.close();
        collector.shutdownNow();
    }

    @Test
    void exportsTheCallsThatTheirClientsSampled() throws Exception {
        String trace = "4bf92f3577b34da6a3ce929d0e0e4736";
        web.ok("/v3/kv/range", json("{'key':%s}", "a"));
        web.ok("/v3/kv/put", json("{'key':%s}", "private-key"), "traceparent", "00-" + trace + "-00f067aa0ba902b7-01");
        await().atMost(PATIENCE).until(() -> !exports.isEmpty());
        assertThat(exports.get(0))
                .contains(
                        "etcdserverpb.KV/Put",
                        "instance-7",
                        new String(HexFormat.of().parseHex(trace), ISO_8859_1))
                .doesNotContain("KV/Range", "private-key");
    }

    @Test
    void servesThreadsHeapAndRecordings() throws Exception {
        assertThat(text("")).contains("<a href=\"heap");
        assertThat(text("goroutine?debug=2")).contains("Full thread dump", "\"profiling\"");
        assertThat(text("heap?debug=1")).contains("java.lang.String");
        assertThat(strings("threads")).contains("threads", "java.lang.Thread.run");
        assertThat(strings("heap")).contains("inuse_space", "java.lang.String");
        assertThat(strings("profile?seconds=1")).startsWith("", "samples", "count", "cpu", "nanoseconds");
        // The member's timers park several times a second.
        assertThat(text("block?seconds=1&debug=1")).containsPattern("Thread.run;.*park [0-9]+\n");
        assertThat(text("trace")).startsWith("FLR");
        assertThat(web.get("/debug/pprof/profile?seconds=-1").statusCode()).isEqualTo(400);
        assertThat(web.get("/debug/pprof/nothing").statusCode()).isEqualTo(404);
    }

    @Test
    void rotatesAndCompressesTheLog() throws Exception {
        await().atMost(PATIENCE).untilAsserted(() -> {
            try (Stream<Path> files = Files.list(logs)) {
                assertThat(files.map(file -> file.getFileName().toString().replaceAll("[0-9]", "0")))
                        .containsExactlyInAnyOrder("etcd.log", "etcd-0000-00-00T00-00-00.000.log.gz");
            }
            assertThat(logs.resolve("etcd.log")).content().contains("ready to serve client requests");
        });
    }

    @Test
    @Tag("long")
    void defragmentsAtStartWithoutGatewayOrProfiles(@TempDir Path directory) throws Exception {
        Path data = directory.resolve("data");
        String threshold = "--bootstrap-defrag-threshold-megabytes=2";
        try (Server first = Embedded.start(Server.Kind.QUOIN, LEVEL, data, threshold, "--storage-backend=mvstore")) {
            GatewayClient client = new GatewayClient(first.endpoint());
            for (int i = 0; i < 8; i++) {
                client.ok("/v3/kv/put", json("{'key':%s,'value':%s}", "a", "x".repeat(1_000_000)));
            }
            client.ok("/v3/kv/put", json("{'key':%s,'value':%s}", "a", "kept"));
            client.ok("/v3/kv/compaction", json("{'revision':10,'physical':true}"));
            assertThat(first.stop()).isZero();
            assertThat(first.log()).contains("Skipping defragmentation");
        }
        try (Server second = Embedded.start(Server.Kind.QUOIN, LEVEL, data, threshold, "--enable-grpc-gateway=false")) {
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(second.log()).contains("finished defragmenting at start"));
            assertThat(second.etcdctl("get", "a").text()).isEqualTo("a\nkept\n");
            GatewayClient client = new GatewayClient(second.endpoint());
            assertThat(client.post("/v3/kv/range", "{}").statusCode()).isEqualTo(404);
            assertThat(client.get("/debug/pprof/").statusCode()).isEqualTo(404);
        }
    }

    private byte[] profile(String name) throws Exception {
        HttpResponse<byte[]> response = web.get("/debug/pprof/" + name);
        assertThat(response.statusCode()).as(new String(response.body(), UTF_8)).isEqualTo(200);
        return response.body();
    }

    private String text(String name) throws Exception {
        return new String(profile(name), UTF_8);
    }

    /** The string table of a profile in pprof's format. */
    private List<String> strings(String name) throws Exception {
        UnknownFieldSet fields =
                UnknownFieldSet.parseFrom(new GZIPInputStream(new ByteArrayInputStream(profile(name))));
        return fields.getField(6).getLengthDelimitedList().stream()
                .map(ByteString::toStringUtf8)
                .toList();
    }

    private ServerServiceDefinition traceService() {
        String name = "opentelemetry.proto.collector.trace.v1.TraceService";
        MethodDescriptor.Marshaller<Empty> any = ProtoUtils.marshaller(Empty.getDefaultInstance());
        MethodDescriptor<Empty, Empty> export = MethodDescriptor.newBuilder(any, any)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(name + "/Export")
                .build();
        return ServerServiceDefinition.builder(name)
                .addMethod(export, ServerCalls.asyncUnaryCall((request, response) -> {
                    exports.add(request.toByteString().toString(ISO_8859_1));
                    response.onNext(Empty.getDefaultInstance());
                    response.onCompleted();
                }))
                .build();
    }
}
