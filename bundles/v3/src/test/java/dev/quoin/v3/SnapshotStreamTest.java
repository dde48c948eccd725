package dev.quoin.v3;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.snapshot.DatabaseImage;
import dev.quoin.rpc.etcdserverpb.SnapshotRequest;
import dev.quoin.rpc.etcdserverpb.SnapshotResponse;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

class SnapshotStreamTest {
    private static final int PIECE_BYTES = 32 << 10;

    @Test
    void sendsManyPiecesButAtMostOneMibBeforeItWaitsForTheEventLoop() {
        IdleCall call = new IdleCall();
        SnapshotStream stream = new SnapshotStream(call, () -> false);
        call.whenFull = stream::cancel;
        stream.send(new Zeros(4 << 20), "");
        assertThat(call.unsent).isBetween(16 * PIECE_BYTES, 1 << 20);
    }

    /** A call whose event loop never gets its turn. */
    private static final class IdleCall extends ServerCall<SnapshotRequest, SnapshotResponse> {
        /** It begins at gRPC's default. */
        private int threshold = PIECE_BYTES;

        private int unsent;
        private Runnable whenFull = () -> {};

        @Override
        public void setOnReadyThreshold(int bytes) {
            threshold = bytes;
        }

        @Override
        public boolean isReady() {
            return unsent < threshold;
        }

        @Override
        public void sendMessage(SnapshotResponse message) {
            unsent += message.getBlob().size();
            if (!isReady()) {
                whenFull.run();
            }
        }

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void close(Status status, Metadata trailers) {}

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<SnapshotRequest, SnapshotResponse> getMethodDescriptor() {
            return MaintenanceGrpc.getSnapshotMethod();
        }
    }

    private record Zeros(long size) implements DatabaseImage {
        @Override
        public void writeTo(WritableByteChannel target, LongConsumer progress) throws IOException {
            target.write(ByteBuffer.allocate((int) size));
        }
    }
}
