package dev.quoin.etcdctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import dev.quoin.rpc.etcdserverpb.SnapshotRequest;
import dev.quoin.rpc.etcdserverpb.SnapshotResponse;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How {@code snapshot save} puts the pieces together. */
class SnapshotPiecesTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(ints = {7, 32, 33, 1_024, 2_000})
    void savesPiecesOfAnySize(int pieceBytes) throws IOException {
        assertThat(save(snapshot(), pieceBytes, Status.OK).code()).isZero();
        assertThat(directory.resolve("file")).hasBinaryContent(snapshot());
    }

    @Test
    void savesNothingIfTheDigestDiffers() throws IOException {
        byte[] damaged = snapshot();
        damaged[1_023] ^= 1;
        assertThat(save(damaged, 100, Status.OK).err()).contains("checksum is missing or wrong");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void savesNothingIfTheCallFails() throws IOException {
        Run save = save(snapshot(), 100, Status.INTERNAL.withDescription("the disk has failed"));
        assertThat(save.err()).contains("the disk has failed");
        assertThat(directory).isEmptyDirectory();
    }

    private static byte[] snapshot() {
        byte[] database = new byte[1_024];
        new Random(1).nextBytes(database);
        return Bytes.concat(database, Hashing.sha256().hashBytes(database).asBytes());
    }

    private Run save(byte[] snapshot, int pieceBytes, Status end) throws IOException {
        Server member = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new MaintenanceGrpc.MaintenanceImplBase() {
                    @Override
                    public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> reply) {
                        for (int at = 0; at < snapshot.length; at += pieceBytes) {
                            ByteString blob =
                                    ByteString.copyFrom(snapshot, at, Math.min(pieceBytes, snapshot.length - at));
                            reply.onNext(
                                    SnapshotResponse.newBuilder().setBlob(blob).build());
                        }
                        if (end.isOk()) {
                            reply.onCompleted();
                        } else {
                            reply.onError(end.asException());
                        }
                    }
                })
                .build()
                .start();
        try {
            Run save = Run.of("127.0.0.1:" + member.getPort(), "snapshot save " + directory.resolve("file"));
            assertThat(save.code()).isIn(0, 5);
            return save;
        } finally {
            member.shutdownNow();
        }
    }
}
