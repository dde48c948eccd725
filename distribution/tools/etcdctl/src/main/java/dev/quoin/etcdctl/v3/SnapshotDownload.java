package dev.quoin.etcdctl.v3;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.Terminal;
import dev.quoin.gocompat.text.ByteSize;
import dev.quoin.rpc.etcdserverpb.SnapshotRequest;
import dev.quoin.rpc.etcdserverpb.SnapshotResponse;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Writes the pieces of a member's snapshot on the thread that delivers them, and verifies the SHA-256 at their end. */
final class SnapshotDownload extends ClientCall.Listener<SnapshotResponse> {
    private static final int DIGEST_BYTES = 32;
    private static final int PAGE_BYTES = 512;

    /** The pieces that are asked for at once. Asking for each would make two threads wait for each other. */
    private static final int PIECES_AHEAD = 16;

    private final ClientCall<SnapshotRequest, SnapshotResponse> call;
    private final WritableByteChannel out;
    private final Terminal terminal;
    private final Hasher digest = Hashing.sha256().newHasher();
    private final CompletableFuture<Status> closed = new CompletableFuture<>();

    /** Begins with the last {@link #held} bytes so far, which may be the digest and so are not hashed yet. */
    private byte[] buffer = new byte[DIGEST_BYTES];

    private int held;
    private long pieces;
    private long written;
    private String version = "";
    private @Nullable IOException failedWrite;

    private SnapshotDownload(
            ClientCall<SnapshotRequest, SnapshotResponse> call, WritableByteChannel out, Terminal terminal) {
        this.call = call;
        this.out = out;
        this.terminal = terminal;
    }

    /** Returns the storage version that the member names, which may be empty. */
    static String run(Session session, WritableByteChannel out) throws IOException {
        CallOptions options = session.arguments.has("command-timeout") ? session.deadline() : CallOptions.DEFAULT;
        var call = session.client().channel().newCall(MaintenanceGrpc.getSnapshotMethod(), options);
        SnapshotDownload download = new SnapshotDownload(call, out, session.terminal);
        call.start(download, new Metadata());
        call.sendMessage(SnapshotRequest.getDefaultInstance());
        call.halfClose();
        call.request(2 * PIECES_AHEAD);
        var unused = session.terminal.trapSignals().thenRun(() -> call.cancel("interrupted", null));
        return download.await();
    }

    private String await() throws IOException {
        Status status = closed.join();
        if (failedWrite != null) {
            throw failedWrite;
        }
        if (!status.isOk()) {
            throw status.asRuntimeException();
        }
        if (written % PAGE_BYTES != DIGEST_BYTES
                || !Arrays.equals(digest.hash().asBytes(), Arrays.copyOf(buffer, held))) {
            throw Exit.error(
                    Exit.INTERRUPTED,
                    "the snapshot's sha256 checksum is missing or wrong;"
                            + " nothing was saved. Try again, or give another member in --endpoints");
        }
        return version;
    }

    @Override
    public void onMessage(SnapshotResponse piece) {
        if (failedWrite != null) {
            return;
        }
        try {
            write(piece.getBlob());
        } catch (IOException e) {
            failedWrite = e;
            call.cancel("cannot write the snapshot", e);
            return;
        }
        version = version.isEmpty() ? piece.getVersion() : version;
        terminal.progress(ByteSize.text(written), written, written + piece.getRemainingBytes());
        if (++pieces % PIECES_AHEAD == 0) {
            call.request(PIECES_AHEAD);
        }
    }

    private void write(ByteString blob) throws IOException {
        int end = held + blob.size();
        if (buffer.length < end) {
            buffer = Arrays.copyOf(buffer, end);
        }
        blob.copyTo(buffer, held);
        ByteBuffer bytes = ByteBuffer.wrap(buffer, held, blob.size());
        while (bytes.hasRemaining()) {
            written += out.write(bytes);
        }
        held = Math.min(DIGEST_BYTES, end);
        digest.putBytes(buffer, 0, end - held);
        System.arraycopy(buffer, end - held, buffer, 0, held);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        closed.complete(status);
    }
}
