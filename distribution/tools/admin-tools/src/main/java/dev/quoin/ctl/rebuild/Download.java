package dev.quoin.ctl.rebuild;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.snapshot.DamagedImageException;
import dev.quoin.api.snapshot.DatabaseImages;
import dev.quoin.common.datadir.StoreSchema;
import dev.quoin.ctl.CommandException;
import dev.quoin.rpc.etcdserverpb.SnapshotRequest;
import dev.quoin.rpc.etcdserverpb.SnapshotResponse;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Fetches a member's database and checks it: against the sum at the end of the stream, and by reading all of it. */
final class Download {

    private static final byte[] INDEX_KEY = StoreSchema.CONSISTENT_INDEX.getBytes(StandardCharsets.UTF_8);
    private static final byte[] FIRST = {};
    private static final long BETWEEN_LINES_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final double MIB = 1 << 20;

    private final Disk disk;
    private final DatabaseImages images;
    private final Consumer<String> progress;

    Download(Disk disk, DatabaseImages images, Consumer<String> progress) {
        this.disk = disk;
        this.images = images;
        this.progress = progress;
    }

    /** Fetches into a file and makes it durable; the index that the database has reached. */
    long fetch(RunningMember from, Path file) throws IOException, CommandException {
        long bytes;
        try (DiskFile target = disk.create(file)) {
            bytes = write(from, target);
            target.sync();
        } catch (StatusRuntimeException e) {
            throw new CommandException("the download from " + from.url() + " failed: " + Refusal.text(e)
                    + "; try again, or choose another member with --from");
        }
        if (!matchesChecksum(file)) {
            throw new CommandException("the database from " + from.url()
                    + " does not match its checksum; try again, or choose another member with --from");
        }
        progress.accept(String.format("fetched %.1f MiB; checksum verified", bytes / MIB));
        long index = check(file);
        progress.accept("verified the database; its applied index is " + index);
        return index;
    }

    /** The stream ends with its SHA-256. That stays in the file, which becomes a checkpoint. */
    private long write(RunningMember from, DiskFile target) throws IOException {
        Iterator<SnapshotResponse> pieces = from.longRunning().snapshot(SnapshotRequest.getDefaultInstance());
        long written = 0;
        long lastLine = System.nanoTime();
        while (pieces.hasNext()) {
            ByteString blob = pieces.next().getBlob();
            target.write(blob.asReadOnlyByteBuffer(), written);
            written += blob.size();
            if (System.nanoTime() - lastLine > BETWEEN_LINES_NANOS) {
                lastLine = System.nanoTime();
                progress.accept(String.format("fetched %.1f MiB", written / MIB));
            }
        }
        return written;
    }

    private boolean matchesChecksum(Path file) throws IOException {
        try {
            return images.verifyDigest(file);
        } catch (DamagedImageException e) {
            return false;
        }
    }

    private long check(Path file) throws IOException {
        try (BackendSnapshot image = images.read(file)) {
            for (Bucket bucket : Bucket.values()) {
                if (bucket.inImages()) {
                    try (BackendSnapshot.Cursor cursor = image.scan(bucket, FIRST, null)) {
                        while (cursor.next()) {
                            cursor.value();
                        }
                    }
                }
            }
            byte[] index = image.get(Bucket.META, INDEX_KEY);
            return index == null ? 0 : ByteBuffer.wrap(index).getLong();
        }
    }
}
