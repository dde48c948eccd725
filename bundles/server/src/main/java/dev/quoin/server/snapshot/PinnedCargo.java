package dev.quoin.server.snapshot;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.peer.SnapshotCargo;
import java.io.IOException;
import java.nio.channels.WritableByteChannel;
import java.util.function.LongConsumer;

/** A pinned store in the form in which it is sent. Closing it releases the store, and deletes the file of the v2 tree. */
record PinnedCargo(String mediaType, long size, Content content, BackendSnapshot pinned, StoredBytes tree)
        implements SnapshotCargo {

    interface Content {
        void writeTo(WritableByteChannel target, LongConsumer progress) throws IOException;
    }

    @Override
    public void writeTo(WritableByteChannel target, LongConsumer progress) throws IOException {
        content.writeTo(target, progress);
    }

    @Override
    public void close() {
        tree.discard();
        pinned.close();
    }
}
