package dev.quoin.server.snapshot;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.peer.SnapshotCargo;
import dev.quoin.api.snapshot.DatabaseImage;
import java.io.IOException;
import java.nio.channels.WritableByteChannel;
import java.util.function.LongConsumer;

/** A pinned store as a bbolt file, the form in which etcd sends snapshots. */
record DatabasePayload(DatabaseImage image, BackendSnapshot pinned) implements SnapshotCargo {

    @Override
    public String mediaType() {
        return DATABASE;
    }

    @Override
    public long size() {
        return image.size();
    }

    @Override
    public void writeTo(WritableByteChannel target, LongConsumer progress) throws IOException {
        image.writeTo(target, progress);
    }

    @Override
    public void close() {
        pinned.close();
    }
}
