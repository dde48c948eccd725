package dev.quoin.itests.operations.torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client that blocks by itself would look like a member whose watch has gone silent. */
final class GrpcTransportTest {
    private static final int RESPONSES = 5;
    private static final WatchRequest REQUEST = WatchRequest.getDefaultInstance();

    @Test
    @Timeout(60)
    void aClientThatKeepsSendingReadsAnEndedStreamToItsStatus() throws Exception {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .directExecutor()
                .addService(ServerServiceDefinition.builder(WatchGrpc.SERVICE_NAME)
                        .addMethod(WatchGrpc.getWatchMethod(), (call, headers) -> endAtTheSecondRequest(call))
                        .build())
                .build()
                .start();
        try (Transport transport = new GrpcTransport(server.getPort());
                var stream = transport.open(WatchGrpc.getWatchMethod(), "")) {
            stream.send(REQUEST);
            stream.sendBehind(REQUEST);
            assertThat(stream.receive().getWatchId()).isZero();
            // This answer follows the end of the stream on the same connection.
            assertThatThrownBy(() -> transport.call(KVGrpc.getRangeMethod(), RangeRequest.getDefaultInstance(), ""))
                    .hasMessageContaining("UNIMPLEMENTED");

            stream.sendBehind(REQUEST);

            for (int i = 1; i < RESPONSES; i++) {
                assertThat(stream.receive().getWatchId()).isEqualTo(i);
            }
            assertThatThrownBy(stream::receive).hasMessageContaining("UNAVAILABLE");
        } finally {
            server.shutdownNow();
        }
    }

    private static ServerCall.Listener<WatchRequest> endAtTheSecondRequest(
            ServerCall<WatchRequest, WatchResponse> call) {
        call.request(2);
        return new ServerCall.Listener<>() {
            private int requests;

            @Override
            public void onMessage(WatchRequest request) {
                if (++requests == 2) {
                    call.sendHeaders(new Metadata());
                    for (int i = 0; i < RESPONSES; i++) {
                        call.sendMessage(
                                WatchResponse.newBuilder().setWatchId(i).build());
                    }
                    call.close(Status.UNAVAILABLE, new Metadata());
                }
            }
        };
    }
}
