package dev.quoin.etcdctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.SnapshotRequest;
import dev.quoin.rpc.etcdserverpb.SnapshotResponse;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which members {@code snapshot save} asks for a snapshot. */
class SnapshotSaveTest {
    private static final String ASKED = "asked for the snapshot";

    @ParameterizedTest
    @CsvSource({
        "1, true, true, true, false",
        "1, false, true, false, false",
        "0, false, true, true, true",
        "1, false, false, true, true"
    })
    void refusesOnlyAMemberThatStaysBehindItsLeader(
            long leader, boolean catchesUp, boolean readsLocally, boolean asked, boolean warns, @TempDir Path directory)
            throws IOException {
        Server member = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(maintenance(leader))
                .addService(new KVGrpc.KVImplBase() {
                    @Override
                    public void range(RangeRequest request, StreamObserver<RangeResponse> reply) {
                        if (request.getSerializable() ? readsLocally : catchesUp) {
                            reply.onNext(RangeResponse.getDefaultInstance());
                            reply.onCompleted();
                        } else {
                            reply.onError(Status.DEADLINE_EXCEEDED.asException());
                        }
                    }
                })
                .build()
                .start();
        try {
            Run save = Run.of("127.0.0.1:" + member.getPort(), "snapshot save " + directory.resolve("file"));
            assertThat(save.code()).isNotZero();
            assertThat(save.err()).contains(asked ? ASKED : "has not caught up");
            assertThat(save.err().contains("Warning")).isEqualTo(warns);
        } finally {
            member.shutdownNow();
        }
    }

    private static MaintenanceGrpc.MaintenanceImplBase maintenance(long leader) {
        return new MaintenanceGrpc.MaintenanceImplBase() {
            @Override
            public void status(StatusRequest request, StreamObserver<StatusResponse> reply) {
                reply.onNext(StatusResponse.newBuilder().setLeader(leader).build());
                reply.onCompleted();
            }

            @Override
            public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> reply) {
                reply.onError(Status.ABORTED.withDescription(ASKED).asException());
            }
        };
    }
}
