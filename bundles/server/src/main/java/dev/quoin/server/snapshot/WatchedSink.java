package dev.quoin.server.snapshot;

import dev.quoin.api.peer.SnapshotSink;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Makes room on the disk ahead of a sink's writes, since a sender does not announce the size, and reports its failure. */
final class WatchedSink implements SnapshotSink {

    /** Bytes between two readings of the free space. */
    private static final long STEP_BYTES = 8L << 20;

    private final SnapshotSink sink;
    private final SpareCopies spare;
    private final Consumer<Throwable> failed;
    private long stepLeft;

    WatchedSink(SnapshotSink sink, SpareCopies spare, Consumer<Throwable> failed) {
        this.sink = sink;
        this.spare = spare;
        this.failed = failed;
    }

    @Override
    public void write(ByteBuffer part) throws IOException {
        stepLeft -= part.remaining();
        if (stepLeft < 0) {
            spare.makeRoom(STEP_BYTES + part.remaining());
            stepLeft = STEP_BYTES;
        }
        try {
            sink.write(part);
        } catch (IOException e) {
            failed.accept(e);
            throw e;
        }
    }

    @Override
    public Path finish() throws IOException {
        try {
            return sink.finish();
        } catch (IOException e) {
            failed.accept(e);
            throw e;
        }
    }

    @Override
    public void discard() {
        sink.discard();
    }
}
