package dev.quoin.client;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.client.connection.Tokens;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.CarelessException;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Token files and suppliers, against a scripted member that accepts one token at a time. */
@Timeout(150)
final class SuppliedTokensTest {
    private static final Status INVALID = Status.UNAUTHENTICATED.withDescription("etcdserver: invalid auth token");

    private final BlockingQueue<ServerCall<WatchRequest, WatchResponse>> watches = new LinkedBlockingQueue<>();
    private final AtomicInteger asked = new AtomicInteger();
    private volatile String valid = "t1";
    private Server server;
    private ManagedChannel channel;
    private ClientBuilder builder;

    @BeforeEach
    void start() throws IOException {
        String name = InProcessServerBuilder.generateName();
        var kv = ServerServiceDefinition.builder(KVGrpc.SERVICE_NAME)
                .addMethod(KVGrpc.getPutMethod(), (call, headers) -> {
                    if (answer(call, headers, PutResponse.getDefaultInstance())) {
                        call.close(Status.OK, new Metadata());
                    }
                    return new ServerCall.Listener<>() {};
                });
        var watch = ServerServiceDefinition.builder(WatchGrpc.SERVICE_NAME)
                .addMethod(WatchGrpc.getWatchMethod(), (call, headers) -> {
                    call.request(1);
                    return new ServerCall.Listener<WatchRequest>() {
                        @Override
                        public void onMessage(WatchRequest request) {
                            if (answer(
                                    call,
                                    headers,
                                    WatchResponse.newBuilder().setCreated(true).build())) {
                                watches.add(call);
                            }
                        }
                    };
                });
        server = InProcessServerBuilder.forName(name)
                .addService(kv.build())
                .addService(watch.build())
                .build()
                .start();
        channel = InProcessChannelBuilder.forName(name).build();
        builder = Client.builder().channels(List.of(channel)).failoverTimeout(Await.LIMIT);
    }

    private <R> boolean answer(ServerCall<?, R> call, Metadata headers, R response) {
        if (!valid.equals(headers.get(Tokens.HEADER))) {
            call.close(INVALID, new Metadata());
            return false;
        }
        call.sendHeaders(new Metadata());
        call.sendMessage(response);
        return true;
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    @Test
    void concurrentCallsShareOneRenewal() {
        try (Client client =
                builder.tokenSupplier(() -> "t" + asked.incrementAndGet()).build()) {
            client.put("k", "v").join();
            valid = "t2";
            Stream.generate(() -> client.put("k", "v")).limit(50).toList().forEach(CompletableFuture::join);
            assertThat(asked).hasValue(2);
        }
    }

    @Test
    void aWatchWaitsForATokenThatComesLate() throws InterruptedException {
        try (Client client =
                builder.tokenSupplier(() -> "t" + asked.incrementAndGet()).build()) {
            Watch watch = client.watch(WatchCreateRequest.getDefaultInstance(), response -> {});
            watch.created().join();
            valid = "t6";
            watches.take().close(INVALID, new Metadata());
            Await.until("the outcome", () -> !watches.isEmpty() || watch.done().isDone());
            assertThat(watch.done()).isNotDone();
        }
    }

    @Test
    void aSuppliersExceptionThatCannotBePrintedIsNamed() {
        try (Client client = builder.tokenSupplier(() -> {
                    throw CarelessException.raise();
                })
                .build()) {
            assertThatThrownBy(client.put("k", "v")::join)
                    .hasMessageContainingAll("UNAUTHENTICATED", "CarelessException");
        }
    }

    @Test
    void aBadFileIsNamedWithoutItsContentAndReadAgain(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "secret\nand more");
        try (Client client = builder.tokenFile(file).build()) {
            assertThatThrownBy(client.put("k", "v")::join)
                    .hasMessageContainingAll("UNAUTHENTICATED", file.toString())
                    .hasMessageNotContaining("secret");
            Files.writeString(file, "t1\r\n", UTF_16);
            assertThat(client.put("k", "v")).succeedsWithin(Await.LIMIT);
        }
    }

    @Test
    void aCallWithoutAValidTokenFailsAfterThreeMoreAttemptsThatAreASecondApart() {
        long begun = System.nanoTime();
        try (Client client =
                builder.tokenSupplier(() -> "wrong" + asked.incrementAndGet()).build()) {
            assertThat(ScriptedMember.failure(client.put("k", "v"))).isEqualTo(Status.Code.UNAUTHENTICATED);
            assertThat(asked).hasValue(4);
            assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThan(Duration.ofMillis(2_900));
        }
    }
}
