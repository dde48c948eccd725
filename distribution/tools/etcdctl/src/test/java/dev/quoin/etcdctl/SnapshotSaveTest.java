package dev.quoin.etcdctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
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

/** When {@code snapshot save} warns. Like a learner, the member refuses linearizable reads. */
class SnapshotSaveTest {
    @ParameterizedTest
    @CsvSource({"1, true, false", "0, true, true", "1, false, true"})
    void warnsOnlyOfAMemberThatCannotCatchUp(long leader, boolean reads, boolean warns, @TempDir Path directory)
            throws IOException {
        Server member = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(maintenance(leader))
                .addService(new KVGrpc.KVImplBase() {
                    @Override
                    public void range(RangeRequest request, StreamObserver<RangeResponse> reply) {
                        if (request.getSerializable() && reads) {
                            reply.onNext(RangeResponse.getDefaultInstance());
                            reply.onCompleted();
                        } else {
                            reply.onError(Status.FAILED_PRECONDITION.asException());
                        }
                    }
                })
                .build()
                .start();
        try {
            Run save = Run.of("127.0.0.1:" + member.getPort(), "snapshot save " + directory.resolve("file"));
            assertThat(save.code()).isZero();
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
                byte[] page = new byte[4096];
                byte[] digest = Hashing.sha256().hashBytes(page).asBytes();
                reply.onNext(SnapshotResponse.newBuilder()
                        .setBlob(ByteString.copyFrom(page).concat(ByteString.copyFrom(digest)))
                        .build());
                reply.onCompleted();
            }
        };
    }
}
